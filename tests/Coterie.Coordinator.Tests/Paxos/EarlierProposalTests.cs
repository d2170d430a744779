using System.Net;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Paxos;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Tests.Paxos;

/// <summary>
/// A Paxos write gets no reply to its first proposal, reads different rows, and gets no reply to its second proposal either. Then the first proposal turns out
/// to be the chosen one. The caller uses the last evaluation of the condition to return old values and remove index entries, so that evaluation must be on the
/// first proposal's rows.
/// </summary>
public sealed class EarlierProposalTests : IMessenger, IWriteCoordinator
{
    private const string Key = "k";

    private readonly TestCluster _cluster = new("a");
    private readonly List<PartitionAccept> _proposed = [];
    private readonly List<ReadOnlyMemory<byte>> _committed = [];
    private bool _isSettled;

    private PartitionState State => _proposed is not [var first, _, ..] ? PartitionState.Initial
        : _isSettled ? PartitionState.Initial.Commit(first.Proposal)
        : PartitionState.Initial.WithPending(first.Ballot, first.Proposal.ToBytes());

    /// <param name="isSettled">True if another proposer has committed the first proposal; false if the request must commit it itself.</param>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_condition_is_last_evaluated_on_the_rows_of_the_chosen_proposal(bool isSettled)
    {
        _isSettled = isSettled;
        List<bool> foundRows = [];
        var context = _cluster.Context with { Messenger = this };
        var queues = new WaitQueues(context, new CoordinatorOptions { UsesWaitQueues = false });
        var paxos = new PaxosCoordinators(context, new Random(1), _cluster.Counters, _cluster.Reads, this, queues);
        var quorum = _cluster.Requirement(ConsistencyLevel.Quorum);
        var request = new ConditionalRequest(_cluster.Keyspace, _cluster.Table, TestCluster.Command(Key), Decide, ExpectsNothing: false, TimeSpan.FromSeconds(2));

        var outcome = await paxos.Writes.WriteAsync(request with { SerialRequirement = quorum, Requirement = quorum });

        Assert.True(outcome.IsApplied);
        Assert.Equal(_proposed[0].Proposal.Mutation.ToArray(), Assert.Single(_committed).ToArray());
        Assert.Equal([false, true, false], foundRows);

        ReadOnlyMemory<byte>? Decide(IReadOnlyList<PartitionRows> rows)
        {
            foundRows.Add(rows.Count > 0);
            return TestCluster.Mutation(Key, (TestRows.RowKey(1), TestRows.Value(0, $"after {rows.Count}")));
        }
    }

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        if (verb == Verb.PartitionPrepare)
        {
            var (_, rows) = _cluster.Replica(0).Handle(Verb.Read, [(byte)ReadRequestHead.Data, .. Voters.Encode(TestCluster.Command(Key))]);
            sink.OnReply(slot, ReplyStatus.Ok, new PartitionReply(IsGranted: true, new(State), rows).ToBytes());
            return;
        }

        _proposed.Add(PartitionAccept.Decode(body.ToArray()));
        _cluster.Plant(0, Key, (TestRows.RowKey(1), TestRows.Value(1, "after 0")));
        sink.OnReply(slot, _proposed.Count > 2 ? ReplyStatus.Ok : ReplyStatus.Lost, new PartitionReply(IsGranted: true, new(State), default).ToBytes());
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();

    ValueTask<WriteOutcome> IWriteCoordinator.WriteAsync(WriteRequest request)
    {
        _committed.Add(request.Mutation);
        return new(new WriteOutcome(default(RequestOutcome) with { Result = RequestResult.Success }, null));
    }
}
