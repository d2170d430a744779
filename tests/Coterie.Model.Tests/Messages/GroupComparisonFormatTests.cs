using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Tests.Messages;

/// <summary>Checks the exact bytes of the messages that compare a Raft group's members.</summary>
public sealed class GroupComparisonFormatTests
{
    private const string RoundBytes = "0000000000000009" + "0102030405060708090A0B0C0D0E0F10";

    private static readonly GroupRound Round = new(new GroupId(9), new Guid("01020304-0506-0708-090a-0b0c0d0e0f10"));
    private static readonly KeyRange Table = KeyRange.Of(new StorageId(7));

    [Fact]
    public void The_start_of_a_round_keeps_its_bytes()
    {
        var begin = new RoundBegin(Round, new Epoch(3), IsOutvoted: true);
        Assert.Equal(begin, RoundBegin.Read(Checked(RoundBytes + "0000000000000003" + "01", begin)));

        var begun = new RoundBegun(Leads: true, new CreationTime(258));
        Assert.Equal(begun, RoundBegun.Read(Checked("01" + "0000000000000102", begun)));

        var mark = new RoundMark(5, 2);
        Assert.Equal(mark, RoundMark.Read(Checked("0000000000000005" + "0000000000000002", mark)));
    }

    [Fact]
    public void A_request_for_a_digest_keeps_its_bytes()
    {
        var request = new DigestRequest(Round, new RoundMark(5, 2), new CreationTime(258), Table);
        const string mark = "0000000000000005" + "0000000000000002";
        var bytes = Checked(RoundBytes + mark + "0000000000000102" + "00000007" + "0400000007" + "0400000008", request);

        Assert.Equal(bytes, DigestRequest.Read(bytes).ToBytes());
    }

    [Fact]
    public void A_digest_keeps_its_bytes()
    {
        var digest = new PageDigest(258, LiveRows: 3, Cost: 4, Table.Upper);
        var bytes = Checked("00000000000000000000000000000102" + "00000003" + "00000004" + "0400000008", digest);

        Assert.Equal(bytes, PageDigest.Read(bytes, Table).ToBytes());
    }

    /// <summary>With the first end key, a pass over the table would never finish. With the second, it would skip rows.</summary>
    [Theory]
    [InlineData("00000007")]
    [InlineData("00000009")]
    public void A_page_that_ends_outside_its_range_is_malformed(string end) =>
        Assert.Throws<MalformedDataException>(() => PageDigest.Read(new PageDigest(0, 0, 0, Convert.FromHexString(end)).ToBytes(), Table));

    private static byte[] Checked<T>(string expected, T message)
        where T : IWritable
    {
        var bytes = message.ToBytes();
        Assert.Equal(expected, Convert.ToHexString(bytes));
        return bytes;
    }
}
