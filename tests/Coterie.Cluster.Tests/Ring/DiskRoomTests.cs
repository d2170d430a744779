using Coterie.Cluster.Ring.Moves;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using static Coterie.Cluster.Tests.Ring.TestStrategies;

namespace Coterie.Cluster.Tests.Ring;

public sealed class DiskRoomTests
{
    private static readonly RaiseFactor Raise = new("k", "dc1");

    /// <summary>Each node stores 100 bytes of the keyspace.</summary>
    [Theory]
    [InlineData(3, 1, 1, 300)]
    [InlineData(3, 1, 2, 75)]
    [InlineData(6, 1, 1, 300)]
    [InlineData(3, 2, 1, 600)]
    [InlineData(3, 1, 3, 0)]
    public void Every_machine_needs_one_and_a_half_times_what_it_will_receive(int machines, int nodesOfEach, int copies, long needed)
    {
        var metadata = With(new KeyspaceSchema("k", Topology(("dc1", copies), ("dc2", 3))));
        Assert.Equal((false, true), (Suffices(needed), Suffices(needed + 1)));

        bool Suffices(long free) => DiskRoom.Suffices(
            Raise, metadata, [.. Enumerable.Range(0, machines).Select(one => Machine(one == 1 ? free : long.MaxValue))]);

        DiskRoom[] Machine(long free) => [.. Enumerable.Repeat(Room(free), nodesOfEach)];
    }

    [Fact]
    public void Copies_that_another_keyspace_is_still_to_receive_count()
    {
        var (own, other) = (new KeyspaceSchema("k", Topology(("dc1", 1))), new KeyspaceSchema("other", new SimpleStrategy(1)));
        DiskRoom[][] machines = [[Room(600)], [Room(600)], [Room(600)]];
        Assert.True(DiskRoom.Suffices(Raise, With(own, other), machines));
        Assert.False(DiskRoom.Suffices(Raise, With(own, other with { PendingReplication = new SimpleStrategy(3) }), machines));
    }

    [Fact]
    public void The_answer_has_the_documented_bytes()
    {
        var bytes = new DiskRoom(7, new Dictionary<string, long> { ["k"] = 9 }).ToBytes();
        Assert.Equal("0000000000000007" + "00000001" + "000000016B" + "0000000000000009", Convert.ToHexString(bytes));
        Assert.Equal(bytes, DiskRoom.Read(bytes).ToBytes());
    }

    private static DiskRoom Room(long free) => new(free, new Dictionary<string, long> { ["k"] = 100, ["other"] = 100 });

    private static ClusterMetadata With(params KeyspaceSchema[] keyspaces) => ClusterMetadata.Empty with
    {
        Keyspaces = ClusterMetadata.Empty.Keyspaces.AddRange(keyspaces.Select(static one => KeyValuePair.Create(one.Name, one))),
    };
}
