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
/// A request hears nothing of its first decree, finds other rows, and hears nothing of its second decree either. Then it turns out that the first one counts. Its caller goes by what it decided last,
/// for the old values that it returns and for the index entries that it removes.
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

    /// <param name="isSettled">A rival has finished the first decree. False: the request finishes it itself.</param>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_last_decision_is_on_the_rows_of_the_decree_that_counts(bool isSettled)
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
            sink.OnReply(slot, ReplyStatus.Ok, new PartitionReply(IsGranted: true, State, rows).ToBytes());
            return;
        }

        _proposed.Add(PartitionAccept.Decode(body.ToArray()));
        _cluster.Plant(0, Key, (TestRows.RowKey(1), TestRows.Value(1, "after 0")));
        sink.OnReply(slot, _proposed.Count > 2 ? ReplyStatus.Ok : ReplyStatus.Lost, new PartitionReply(IsGranted: true, State, default).ToBytes());
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();

    ValueTask<WriteOutcome> IWriteCoordinator.WriteAsync(WriteRequest request)
    {
        _committed.Add(request.Mutation);
        return new(new WriteOutcome(default(RequestOutcome) with { Result = RequestResult.Success }, null));
    }
}
