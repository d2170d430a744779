using System.Net;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Health;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Tests.Metadata;

/// <summary>
/// Checks the metadata log's records and messages, Hello and Heartbeat byte by byte against docs/formats.md, and reads them back.
/// </summary>
public sealed class MetadataFormatTests
{
    private const string First = "00000001000000000000000000000000";
    private const string Second = "00000002000000000000000000000000";
    private const string Epoch5 = "01 0000000000000005";
    private const string Low = "0000000000000003 " + First;
    private const string High = "0000000000000004 " + Second;
    private const string Nothing = "0000000000000000 00000000000000000000000000000000";

    /// <summary>The metadata at epoch 9: level, epoch, cluster id, name, no nodes, voters or keyspaces, the next storage id.</summary>
    private const string MetadataBytes = "02 0001 0000000000000009 " + First + " 00000001 63 00000000 00000000 00000000 00000007";

    private static readonly Epoch Epoch = new(5);
    private static readonly Ballot LowBallot = new(3, new NodeId(new Guid(1, 0, 0, new byte[8])));
    private static readonly Ballot HighBallot = new(4, new NodeId(new Guid(2, 0, 0, new byte[8])));
    private static readonly byte[] Value = [0xAA, 0xBB];

    private static readonly ClusterMetadata Metadata = new()
    {
        Epoch = new Epoch(9),
        FormatLevel = new FormatLevel(1),
        ClusterId = new ClusterId(LowBallot.Proposer.Value),
        ClusterName = "c",
        NextStorageId = 7,
    };

    [Fact]
    public void A_snapshot_keeps_its_format()
    {
        var bytes = Golden($"01 0000000000000008 {MetadataBytes}", new MetadataSnapshot(new Epoch(8), Metadata).ToBytes());
        var read = MetadataSnapshot.Read(bytes);
        Assert.Equal(new Epoch(8), read.FirstKept);
        AssertIsMetadata(read.Metadata);
    }

    [Fact]
    public void A_log_entry_keeps_its_format()
    {
        var entry = new LogEntry(LowBallot.Proposer.Value, new DropKeyspace("ks", true));
        Assert.Equal(entry, LogEntry.Read(Golden($"{First} 01 03 01 00000002 6B73", entry.ToBytes())));
    }

    [Fact]
    public void The_acceptor_state_keeps_its_format()
    {
        var state = new AcceptorState(HighBallot, LowBallot, Value);
        var read = AcceptorState.Read(Golden($"01 {High} {Low} 00000002 AABB", state.ToBytes()));
        Assert.Equal((HighBallot, LowBallot, "AABB"), (read.Promised, read.Accepted, Convert.ToHexString(read.Value.Span)));
    }

    [Fact]
    public void Prepare_and_its_replies_keep_their_format()
    {
        Assert.Equal((Epoch, LowBallot), MetadataMessages.ReadPrepare(Golden($"{Epoch5} {Low}", MetadataMessages.Prepare(Epoch, LowBallot))));

        var refused = new PrepareReply(LowBallot, false, HighBallot, Ballot.None, default);
        var granted = new PrepareReply(HighBallot, true, HighBallot, LowBallot, Value);
        foreach (var (bytes, reply) in new[] { ($"{Low} 00 {High} {Nothing} 00000000", refused), ($"{High} 01 {High} {Low} 00000002 AABB", granted) })
        {
            var read = MetadataMessages.ReadPrepareAnswer(Golden($"{Epoch5} 00 {bytes}", MetadataMessages.Answer(Epoch, reply)), out var current, out _);
            Assert.Equal(Epoch, current);
            Assert.Equal(reply.Value.ToArray(), read!.Value.Value.ToArray());
            Assert.Equal(reply, read.Value with { Value = reply.Value });
        }

        Assert.Null(MetadataMessages.ReadPrepareAnswer(Decided(), out _, out var decided));
        Assert.Equal(Value, decided);
    }

    [Fact]
    public void Accept_and_its_replies_keep_their_format()
    {
        var (epoch, ballot, value) = MetadataMessages.ReadAccept(Golden($"{Epoch5} {Low} 00000002 AABB", MetadataMessages.Accept(Epoch, LowBallot, Value)));
        Assert.Equal((Epoch, LowBallot), (epoch, ballot));
        Assert.Equal(Value, value);

        foreach (var (bytes, reply) in new[] { ($"{Low} 00 {High}", new AcceptReply(LowBallot, false, HighBallot)), ($"{High} 01 {High}", new AcceptReply(HighBallot, true, HighBallot)) })
        {
            Assert.Equal(reply, MetadataMessages.ReadAcceptAnswer(Golden($"{Epoch5} 00 {bytes}", MetadataMessages.Answer(Epoch, reply)), out _, out _));
        }

        Assert.Null(MetadataMessages.ReadAcceptAnswer(Decided(), out _, out var decided));
        Assert.Equal(Value, decided);
    }

    [Fact]
    public void Commit_and_its_reply_keep_their_format()
    {
        var (epoch, entry) = MetadataMessages.ReadCommit(Golden($"{Epoch5} 00000002 AABB", MetadataMessages.Commit(Epoch, Value)));
        Assert.Equal(Epoch, epoch);
        Assert.Equal(Value, entry);
        Assert.Equal(Epoch, MetadataMessages.ReadJustEpoch(Golden(Epoch5, MetadataMessages.JustEpoch(Epoch))));
        Assert.Equal((Epoch, Guid.Empty), MetadataMessages.ReadPull(Golden(Epoch5, MetadataMessages.Pull(Epoch, Guid.Empty))));
        var withPrevious = Golden(Epoch5 + new string('F', 32), MetadataMessages.Pull(Epoch, Guid.AllBitsSet));
        Assert.Equal((Epoch, Guid.AllBitsSet), MetadataMessages.ReadPull(withPrevious));
    }

    [Fact]
    public void Pull_replies_keep_their_format()
    {
        var entries = Golden($"{Epoch5} 00000002 00000002 AABB 00000000", MetadataMessages.Entries(Epoch, [Value, []]));
        Assert.Null(MetadataMessages.ReadSnapshot(entries));
        Assert.Equal([Value, []], MetadataMessages.ReadEntries(entries).Entries);

        AssertIsMetadata(MetadataMessages.ReadSnapshot(Golden($"02 {MetadataBytes}", MetadataMessages.Snapshot(Metadata))));
    }

    [Fact]
    public void Hello()
    {
        var address = IPAddress.Parse("10.0.0.1");
        var node = new NodeInfo(LowBallot.Proposer, new(address, 7000), new(address, 9042), new(address, 9180), "dc1", "r", []);
        const string NodeBytes = First + " 04 0A000001 1B58 04 0A000001 2352 04 0A000001 23DC 00000003 646331 00000001 72 00000000";
        var hello = new HelloMessage(node, Metadata.ClusterId, "c", HighBallot.Proposer.Value, KnowsReceiver: true, HighBallot.Proposer, HasBeenMember: false);
        var first = new HelloMessage(node, ClusterId.None, "c", HighBallot.Proposer.Value, KnowsReceiver: false, HasBeenMember: true);
        foreach (var (bytes, message) in new[]
        {
            ($"{First} 00000001 63 {Second} 01 {Second} 00", hello),
            ($"00000000000000000000000000000000 00000001 63 {Second} 00 00000000000000000000000000000000 01", first),
        })
        {
            var read = HelloMessage.Read(Golden($"03 {NodeBytes} {bytes}", message.ToBytes()));
            Assert.Equal(node, read.Node with { Tokens = node.Tokens });
            Assert.Equal(message, read with { Node = node });

            var leveled = message with { Level = new(13) };
            Assert.Equal(leveled, HelloMessage.Read(Golden($"04 000D {NodeBytes} {bytes}", leveled.ToBytes())) with { Node = node });
        }
    }

    [Fact]
    public void Find_member_messages_keep_their_format()
    {
        var question = new FindMemberMessage(LowBallot.Proposer, IPEndPoint.Parse("10.0.0.1:7000"), AsksOthers: true);
        Assert.Equal(question, FindMemberMessage.Read(Golden($"{First} 04 0A000001 1B58 01", question.ToBytes())));
        Assert.Equal(question.Here, FindMemberMessage.ReadAnswer(Golden("00000001 04 0A000001 1B58", FindMemberMessage.Answer(question.Here))));
        Assert.Null(FindMemberMessage.ReadAnswer(Golden("00000000", FindMemberMessage.Answer(null))));
    }

    [Fact]
    public void Heartbeat()
    {
        var body = new byte[HeartbeatBody.Bytes];
        var health = new HealthReport(Sickness.SlowDisk, TimeSpan.FromMilliseconds(262), BadLinks: 3, TimeSpan.FromMilliseconds(263));
        var heartbeat = new HeartbeatBody(new WriteTimestamp(258), new ClockReading(259, 261, WasConfirmed: true), new WriteTimestamp(260), health);
        var withStore = heartbeat with { Store = new StoreProgress(264, 265) };
        withStore.Write(body);
        const string UpToHealth = "000000000000010200000000000001030000000000000104000000000000010501020003000001060107";
        Assert.Equal(withStore, HeartbeatBody.Read(Golden($"{UpToHealth} 0000000000000108 0000000000000109", body)));
        Assert.Equal(heartbeat, HeartbeatBody.Read(body.AsSpan(0, 42)));
        Assert.Equal(heartbeat with { Clocks = new(259, 259, WasConfirmed: false), Health = null }, HeartbeatBody.Read(body.AsSpan(0, 24)));
        Assert.Equal(new HeartbeatBody(new WriteTimestamp(258), null, default, null), HeartbeatBody.Read(body.AsSpan(0, HeartbeatBody.LeastBytes)));
    }

    private static byte[] Decided() => Golden($"{Epoch5} 01 00000002 AABB", MetadataMessages.Decided(Epoch, Value));

    private static void AssertIsMetadata(ClusterMetadata? read) => Assert.Equal(MetadataCodec.Encode(Metadata), MetadataCodec.Encode(read!));

    /// <summary>Asserts that the written bytes equal the expected hex, and returns them.</summary>
    private static byte[] Golden(string bytes, byte[] written)
    {
        var golden = bytes.Replace(" ", "", StringComparison.Ordinal);
        Assert.Equal(golden, Convert.ToHexString(written));
        return Convert.FromHexString(golden);
    }
}
