using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Paxos;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Ids;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// The coordinators of leader-based keyspaces, which share what is known of leaders; and those of all keyspaces, which choose by the keyspace.
/// </summary>
public sealed class LeaderCoordinators
{
    public LeaderCoordinators(
        IMessenger messenger,
        ReplicaMaps maps,
        ILiveness liveness,
        ILeaderView leaders,
        TimeProvider time,
        NodeId self,
        IdSource ids,
        CoordinatorCounters counters,
        LeaderOptions options,
        ReadCoordinator reads,
        IWriteCoordinator writes,
        LeaderlessAgreement agreement,
        RivalLines lines,
        Func<ValueTask> catchUp)
    {
        var requests = new LeaderRequests(messenger, liveness, leaders, maps.MembersOf, time, self, ids, options);
        var survey = new GroupSurvey(messenger);
        var members = Members = new MemberCatchUp(survey, requests, liveness, time);
        var own = new OwnWrites(members, time, self);
        var moved = new MovedRanges(time, catchUp);
        Reads = new ReadsByKeyspace(reads, agreement.Reads, new LeaderReadCoordinator(requests, survey, own, reads, maps, time));
        Writes = new WritesByKeyspace(writes, new LeaderWriteCoordinator(requests, own, members, maps, counters, time, moved));
        ConditionalWrites = new ConditionalWritesByKeyspace(agreement.Writes, new ConditionalWriteCoordinator(requests, own, lines, maps, counters, time, moved));
    }

    /// <summary>Waits for members of groups.</summary>
    public MemberCatchUp Members { get; }

    public IReadCoordinator Reads { get; }

    public IWriteCoordinator Writes { get; }

    public IConditionalWriteCoordinator ConditionalWrites { get; }

    private sealed class ReadsByKeyspace(IReadCoordinator leaderless, IReadCoordinator serial, IReadCoordinator leaderBased) : IReadCoordinator
    {
        public ValueTask<ReadOutcome> ReadAsync(ReadRequest request) =>
            (request.Keyspace.IsLeaderBased ? leaderBased : request.IsSerial ? serial : leaderless).ReadAsync(request);
    }

    private sealed class ConditionalWritesByKeyspace(IConditionalWriteCoordinator leaderless, IConditionalWriteCoordinator leaderBased) : IConditionalWriteCoordinator
    {
        public ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) => (request.Keyspace.IsLeaderBased ? leaderBased : leaderless).WriteAsync(request);
    }

    private sealed class WritesByKeyspace(IWriteCoordinator leaderless, IWriteCoordinator leaderBased) : IWriteCoordinator
    {
        public ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => (request.Keyspace.IsLeaderBased ? leaderBased : leaderless).WriteAsync(request);
    }
}
