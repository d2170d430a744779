using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Tests.Transport;

public sealed class TimelineTests
{
    private const long Monday = 1;
    private const long Tuesday = 3;

    private static readonly Dictionary<string, Timeline> Stores = new()
    {
        ["never rolled back"] = default,
        ["on Monday"] = new(default, Monday),
        ["on Tuesday"] = new(default, Tuesday),
        ["declared"] = new(default, Rollback.Declared),
        ["first rollback"] = new(new Rollback(10, 0, Monday)),
        ["declared rollback"] = new(new Rollback(10, 0, Rollback.Declared)),
        ["Monday again"] = new(new Rollback(20, 0, Monday)),
        ["on a later snapshot"] = new(new Rollback(10, 0, Monday), Monday),
        ["second rollback"] = new(new Rollback(30, 10, Monday)),
    };

    [Theory]
    [InlineData("never rolled back", "never rolled back", TimelineConflict.None, TimelineConflict.None)]
    [InlineData("never rolled back", "first rollback", TimelineConflict.MissedRollback, TimelineConflict.PeerMissedRollback)]
    [InlineData("never rolled back", "second rollback", TimelineConflict.MissedRollback, TimelineConflict.PeerMissedRollback)]
    [InlineData("never rolled back", "on Monday", TimelineConflict.PeerIsOnSnapshot, TimelineConflict.PeerLacksSnapshot)]
    [InlineData("on Monday", "on Monday", TimelineConflict.None, TimelineConflict.None)]
    [InlineData("on Monday", "on Tuesday", TimelineConflict.PeerLacksSnapshot, TimelineConflict.PeerLacksSnapshot)]
    [InlineData("on Monday", "declared", TimelineConflict.PeerLacksSnapshot, TimelineConflict.PeerLacksSnapshot)]
    [InlineData("on Monday", "declared rollback", TimelineConflict.PeerLacksSnapshot, TimelineConflict.PeerIsOnSnapshot)]
    [InlineData("declared", "declared rollback", TimelineConflict.None, TimelineConflict.None)]
    [InlineData("declared", "first rollback", TimelineConflict.None, TimelineConflict.None)]
    [InlineData("on Monday", "on a later snapshot", TimelineConflict.PeerLacksSnapshot, TimelineConflict.PeerLacksSnapshot)]
    [InlineData("on Monday", "first rollback", TimelineConflict.None, TimelineConflict.None)]
    [InlineData("on Monday", "second rollback", TimelineConflict.PeerLacksSnapshot, TimelineConflict.PeerIsOnSnapshot)]
    [InlineData("on Tuesday", "first rollback", TimelineConflict.PeerLacksSnapshot, TimelineConflict.PeerIsOnSnapshot)]
    [InlineData("on a later snapshot", "first rollback", TimelineConflict.PeerLacksSnapshot, TimelineConflict.PeerIsOnSnapshot)]
    [InlineData("first rollback", "Monday again", TimelineConflict.MissedRollbackByClock, TimelineConflict.PeerMissedRollback)]
    [InlineData("Monday again", "second rollback", TimelineConflict.MissedRollbackByClock, TimelineConflict.PeerMissedRollback)]
    [InlineData("first rollback", "second rollback", TimelineConflict.MissedRollback, TimelineConflict.PeerMissedRollback)]
    public void Each_store_sees_its_side_of_a_conflict(string one, string other, TimelineConflict ofOne, TimelineConflict ofOther) =>
        Assert.Equal((ofOne, ofOther), (Stores[one].ConflictWith(Stores[other]), Stores[other].ConflictWith(Stores[one])));

    [Theory]
    [InlineData("on Monday", 4, false)]
    [InlineData("on Monday", 5, true)]
    [InlineData("declared", 6, true)]
    [InlineData("first rollback", 6, false)]
    public void Only_a_pending_store_that_has_reached_the_records_epoch_has_another_entry_there(string store, long epoch, bool has) =>
        Assert.Equal(has, Stores[store].HasEntryInPlaceOf(new Rollback(10, 0, Monday, new Epoch(5)), new Epoch(epoch)));

    [Fact]
    public void A_handshake_has_the_timeline_and_the_last_entry_before_its_checksum()
    {
        var handshake = new Handshake(13, 13, ConnectionClass.Requests, HandshakeRefusal.None, default, default, new Epoch(5), 0, 0)
        {
            ListensAt = new IPEndPoint(IPAddress.Loopback, 7000),
            Timeline = new Timeline(new Rollback(2, 1, 3, new Epoch(4)), Pending: 5),
            LastEntry = Guid.Parse("00112233-4455-6677-8899-aabbccddeeff"),
        };
        var bytes = new byte[512];
        var encoded = bytes.AsSpan(0, handshake.Encode(bytes));
        Assert.EndsWith(
            "047F0000011B58" + "0000000000000002000000000000000100000000000000030000000000000004"
                + "010000000000000005" + "00112233445566778899AABBCCDDEEFF",
            Convert.ToHexString(encoded[..^4]),
            StringComparison.Ordinal);
        Assert.Equal(handshake, Handshake.Decode(encoded));
    }
}
