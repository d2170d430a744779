using System.IO.Pipelines;
using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Transport;

public sealed class HandshakeTests
{
    private static readonly ClusterId One = new(Guid.Parse("11111111-2222-4333-8444-555555555555"));
    private static readonly ClusterId Two = new(Guid.Parse("22222222-2222-4333-8444-555555555555"));
    private static readonly NodeId Here = new(Guid.Parse("aaaaaaaa-bbbb-4ccc-8ddd-eeeeeeeeeeee"));
    private static readonly NodeId There = new(Guid.Parse("00112233-4455-4677-8899-aabbccddeeff"));

    [Fact]
    public void A_handshake_has_the_documented_format()
    {
        var bytes = new byte[Handshake.EncodedBytes];
        Of(There, One).Encode(bytes);

        Assert.Equal(
            "434F54455249450A" + "003E" + "0001" + "0001" + "01" + "00"
            + "11111111222243338444555555555555" + "00112233445546778899AABBCCDDEEFF"
            + "0000000000000005" + "00000000000F4240" + "0000002A" + "E5A91352",
            Convert.ToHexString(bytes));
        Assert.Equal(Of(There, One), Handshake.Decode(bytes));
    }

    [Fact]
    public void The_format_level_hold_round_trips_and_takes_a_byte_only_if_set()
    {
        var holds = Of(There, One) with { HoldsFormatLevel = true };
        var bytes = new byte[Handshake.EncodedBytes + 1];
        Assert.Equal(bytes.Length, holds.Encode(bytes));
        Assert.Equal(holds, Handshake.Decode(bytes));
    }

    [Theory]
    [InlineData("10.0.0.1:7000", false, "0046", "00 04 0A000001 1B58")]
    [InlineData("10.0.0.1:7000", true, "0046", "01 04 0A000001 1B58")]
    [InlineData("[::1]:7000", false, "0052", "00 10 00000000000000000000000000000001 1B58")]
    public void The_announced_listen_address_round_trips(string address, bool holds, string length, string flagsAndAddress)
    {
        var handshake = Of(There, One) with { HoldsFormatLevel = holds, ListensAt = IPEndPoint.Parse(address) };
        var bytes = new byte[512];
        bytes = bytes[..handshake.Encode(bytes)];

        Assert.Equal(length, Convert.ToHexString(bytes.AsSpan(8, 2)));
        Assert.Equal(flagsAndAddress.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexString(bytes.AsSpan(68, bytes.Length - 72)));
        Assert.Equal(handshake, Handshake.Decode(bytes));
    }

    [Theory]
    [InlineData(0, 1, 0, 0, true)]
    [InlineData(1, 1, 0, 0, false)]
    [InlineData(1, 2, 1, 1, true)]
    public void A_node_accepts_peers_that_support_the_format_level_of_its_cluster(ushort speaks, ushort reads, ushort theySpeak, ushort theyRead, bool talks)
    {
        var ours = Of(Here, One) with { VersionMin = Handshake.VersionOf(new(speaks)), VersionMax = Handshake.VersionOf(new(reads)) };
        var theirs = Of(There, One) with { VersionMin = Handshake.VersionOf(new(theySpeak)), VersionMax = Handshake.VersionOf(new(theyRead)) };
        var expected = talks ? HandshakeRefusal.None : HandshakeRefusal.Version;
        Assert.Equal((expected, expected), (Handshake.Judge(ours, theirs, null, null), Handshake.Judge(theirs, ours, null, null)));
    }

    public static TheoryData<ClusterId, ClusterId, bool> Clusters => new()
    {
        { One, One, true },
        { One, Two, false },
        { One, ClusterId.None, true },
        { ClusterId.None, One, true },
        { ClusterId.None, ClusterId.None, true },
    };

    [Theory]
    [MemberData(nameof(Clusters))]
    public void Nodes_of_two_clusters_do_not_talk_but_one_without_a_cluster_talks_to_all(ClusterId ours, ClusterId theirs, bool talks) =>
        Assert.Equal(talks ? HandshakeRefusal.None : HandshakeRefusal.WrongCluster, Handshake.Judge(Of(Here, ours), Of(There, theirs), null, null));

    [Fact]
    public void A_node_does_not_talk_to_itself() =>
        Assert.Equal(HandshakeRefusal.OwnNode, Handshake.Judge(Of(Here, One), Of(Here, One), null, null));

    [Fact]
    public void Another_node_behind_the_address_is_refused()
    {
        Assert.Equal(HandshakeRefusal.UnexpectedNode, Handshake.Judge(Of(Here, One), Of(There, One), new NodeId(Guid.Empty), null));
        Assert.Equal(HandshakeRefusal.None, Handshake.Judge(Of(Here, One), Of(There, One), There, null));
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(1, 9, true)]
    [InlineData(2, 9, false)]
    [InlineData(0, 0, false)]
    public void Versions_must_overlap(ushort from, ushort to, bool talks)
    {
        var theirs = Of(There, One) with { VersionMin = from, VersionMax = to };
        Assert.Equal(talks ? HandshakeRefusal.None : HandshakeRefusal.Version, Handshake.Judge(Of(Here, One), theirs, null, null));
    }

    [Theory]
    [InlineData(59, true)]
    [InlineData(-59, true)]
    [InlineData(61, false)]
    [InlineData(-61, false)]
    public void Excessive_clock_skew_is_refused(int seconds, bool talks)
    {
        var theirs = Of(There, One) with { WallClock = 1_000_000 + (seconds * 1_000_000L) };
        Assert.Equal(TimeSpan.FromSeconds(seconds), Handshake.Skew(Of(Here, One), theirs));
        var expected = talks ? HandshakeRefusal.None : HandshakeRefusal.ClockSkew;
        Assert.Equal(expected, Handshake.Judge(Of(Here, One), theirs, null, TimeSpan.FromMinutes(1)));
        Assert.Equal(HandshakeRefusal.None, Handshake.Judge(Of(Here, One), theirs, null, null));
    }

    [Theory]
    [InlineData(long.MinValue)]
    [InlineData(long.MaxValue)]
    public void An_extreme_clock_value_gives_a_large_skew_without_overflow(long clock) =>
        Assert.True(Handshake.Skew(Of(Here, One), Of(There, One) with { WallClock = clock }).Duration() > TimeSpan.FromDays(36_000));

    [Fact]
    public async Task A_handshake_is_received_byte_by_byte_and_later_bytes_stay_unread()
    {
        var bytes = new byte[Handshake.EncodedBytes];
        Of(There, One).Encode(bytes);
        var pipe = new Pipe();
        var receiving = Handshake.ReceiveAsync(pipe.Reader, CancellationToken.None).AsTask();
        foreach (var one in bytes)
        {
            await pipe.Writer.WriteAsync(new[] { one });
        }

        await pipe.Writer.WriteAsync(new byte[] { 99 });
        Assert.Equal(Of(There, One), await receiving);
        Assert.Equal(99, (await pipe.Reader.ReadAsync()).Buffer.FirstSpan[0]);
    }

    [Fact]
    public async Task Every_flipped_bit_of_a_handshake_is_refused()
    {
        for (var bit = 0; bit < Handshake.EncodedBytes * 8; bit++)
        {
            var bytes = new byte[Handshake.EncodedBytes];
            Of(There, One).Encode(bytes);
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            var pipe = new Pipe();
            await pipe.Writer.WriteAsync(bytes);
            await pipe.Writer.CompleteAsync();
            var failure = await Assert.ThrowsAnyAsync<Exception>(async () => await Handshake.ReceiveAsync(pipe.Reader, CancellationToken.None));

            // If the flip increases the length field, the reader runs out of input instead.
            Assert.True(failure is MalformedDataException || (failure is IOException && bit / 8 is 8 or 9), $"bit {bit}: {failure}");
        }
    }

    private static Handshake Of(NodeId node, ClusterId cluster) =>
        new(1, 1, ConnectionClass.Requests, HandshakeRefusal.None, cluster, node, new Epoch(5), 1_000_000, 42);
}
