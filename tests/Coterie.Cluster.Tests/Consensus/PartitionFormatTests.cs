using System.Buffers;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>Checks the Paxos state and messages of a partition byte by byte against docs/formats.md, and reads them back.</summary>
public sealed class PartitionFormatTests
{
    private const string Proposer = "00000001000000000000000000000000";
    private const string Request = "00000002000000000000000000000000";
    private const string Written = "0000000000000001";
    private const string Nobody = "00000000000000000000000000000000";
    private const string Key = "00000007 8000000000000005 61 0000";

    private static readonly Ballot Ballot = new(6, new NodeId(new Guid(1, 0, 0, new byte[8])));
    private static readonly Proposal First = Proposals.Of(after: 0, stamp: 3);
    private static readonly Proposal Second = Proposals.Of(after: 3, stamp: 4);

    private static readonly PartitionState State = PartitionState.Initial.Commit(First).Prepare(Ballot).State.Accept(Ballot, Second).State;

    private static string Mutation => Convert.ToHexString(Proposals.Mutation);

    private static string StateBytes
    {
        get
        {
            var length = $"{8 + 8 + 16 + 1 + Proposals.Mutation.Length:X2}";
            return $"02 0000000000000006 {Proposer} 0000000000000006 {Proposer} {length} 0000000000000003 0000000000000004 {Request} 00 {Mutation}"
                + $" {length} 0000000000000000 0000000000000003 {Request} 00 {Mutation} 01 0000000000000000 {Request} {Written}";
        }
    }

    [Fact]
    public void The_Paxos_state_of_a_partition_keeps_its_format()
    {
        var read = PartitionState.Read(Golden(StateBytes, State.ToBytes()));
        Assert.Equal((3, 4, true), (read.CommittedStamp, read.Pending!.Stamp, read.HasDecided(First.Id, 0)));
        Assert.Equal(State.ToBytes(), read.ToBytes());

        // Version 1 of the format lacks the write time of the newest proposal.
        var first = $"01{StateBytes[2..^Written.Length]}".Replace(" ", "", StringComparison.Ordinal);
        Assert.Equal(State.ToBytes(), PartitionState.Read(Convert.FromHexString(first)).ToBytes());
    }

    [Fact]
    public void One_order_and_two_orders_keep_their_format()
    {
        Assert.False(PartitionOrders.Read(Golden(StateBytes, new PartitionOrders(State).ToBytes())).AreSeparate);

        var empty = $"02 0000000000000000 {Nobody} 0000000000000000 {Nobody} 00 00 00 0000000000000000";
        var two = PartitionOrders.Read(Golden($"03 3C {empty} {StateBytes}", new PartitionOrders(State, PartitionState.Initial).ToBytes()));
        Assert.Equal((3, 0), (two.Global.CommittedStamp, two.Local!.CommittedStamp));

        var prepare = new PartitionPrepare(Ballot, null, new byte[] { 0xAA }) { IsLocal = true };
        Assert.True(PartitionPrepare.Decode(Golden($"0000000000000006 {Proposer} FE 01 FF AA", prepare.ToBytes())).IsLocal);
        var shared = First with { IsShared = true };
        Assert.True(Proposal.Read(Golden($"0000000000000000 0000000000000003 {Request} 02 {Mutation}", shared.ToBytes())).IsShared);
    }

    [Fact]
    public void A_proposal_accepted_by_all_is_stored_without_its_mutation()
    {
        var state = PartitionState.Initial.Commit(First, isAcceptedByAll: true);
        Assert.True(state.ToBytes().Length < PartitionState.Initial.Commit(First).ToBytes().Length);
        Assert.Equal((3, 1, true), (state.CommittedStamp, PartitionState.Read(state.ToBytes()).Written, state.HasDecided(First.Id, 0)));
    }

    [Fact]
    public void Prepare_accept_and_their_reply_keep_their_format()
    {
        var prepare = PartitionPrepare.Decode(Golden($"0000000000000006 {Proposer} 05 AABB",
            new PartitionPrepare(Ballot, ReadRequestHead.Digest | ReadRequestHead.ByMeaning, new byte[] { 0xAA, 0xBB }).ToBytes()));
        Assert.Equal((Ballot, ReadRequestHead.Digest | ReadRequestHead.ByMeaning), (prepare.Ballot, prepare.Rows));
        Assert.Null(PartitionPrepare.Decode(Golden($"0000000000000000 {Nobody} FF AA", new PartitionPrepare(Ballot.None, null, new byte[] { 0xAA }).ToBytes())).Rows);

        var accept = PartitionAccept.Decode(Golden($"0000000000000006 {Proposer} 00 0000000000000003 0000000000000004 {Request} 00 {Mutation}", new PartitionAccept(Ballot, null, Second).ToBytes()));
        Assert.Equal((Ballot, null, Second.Stamp), (accept.Ballot, accept.Expected, accept.Proposal.Stamp));
        var rows = new ExpectedRows(new UInt128(1, 2), new byte[] { 0xAA });
        var fast = PartitionAccept.Decode(Golden(
            $"0000000000000006 {Proposer} 11 0000000000000001 0000000000000002 AA 0000000000000003 0000000000000004 {Request} 00 {Mutation}",
            new PartitionAccept(Ballot, rows, Second).ToBytes()));
        Assert.Equal((rows.Hash, 1, Second.Id), (fast.Expected!.Value.Hash, fast.Expected.Value.Command.Length, fast.Proposal.Id));

        var length = new ArrayBufferWriter<byte>();
        length.WriteVariable((uint)State.ToBytes().Length);
        var reply = PartitionReply.Read(Golden($"01 {Convert.ToHexString(length.WrittenSpan)} {StateBytes} CC", new PartitionReply(true, new(State), new byte[] { 0xCC }).ToBytes()));
        Assert.Equal((true, 6, 1), (reply.IsGranted, reply.Orders.HighestRound, reply.Rows.Length));
    }

    [Fact]
    public void Accepted_and_empty_proposals_keep_their_format()
    {
        var key = Convert.FromHexString(Key.Replace(" ", "", StringComparison.Ordinal));
        var accepted = AcceptedProposal.Decode(Golden($"{Request} {Key}", new AcceptedProposal(First.Id, key).ToBytes()));
        Assert.Equal(First.Id, accepted.Id);
        Assert.Equal(key, accepted.Partition.ToArray());

        var nothing = Proposal.Read(Proposal.Nothing(5, First.Id, Second).ToBytes());
        Assert.Equal((Second.After, 5), (nothing.After, nothing.Stamp));
        Assert.False(new Coterie.Model.Mutations.MutationReader(nothing.Mutation.Span).MoveNext());
    }

    [Fact]
    public void Messages_about_uncommitted_proposals_keep_their_format()
    {
        var key = Convert.FromHexString(Key.Replace(" ", "", StringComparison.Ordinal));
        var names = PartitionNames.Read(Golden($"02 7301 01 0F {Key}", new PartitionNames([key], new byte[] { 0x73, 1 }).ToBytes()));
        Assert.Equal(key.ToArray(), Assert.Single(names.Partitions).ToArray());
        var review = PartitionReview.Read(Golden($"01 0F {Key} 01 000003E8", new PartitionReview([new PendingPartition(key, IsLocal: true, TimeSpan.FromSeconds(1))]).ToBytes()));
        Assert.Equal(TimeSpan.FromSeconds(1), Assert.Single(review.Partitions).Age);
    }

    private static byte[] Golden(string expected, byte[] actual)
    {
        Assert.Equal(expected.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexString(actual));
        return actual;
    }
}
