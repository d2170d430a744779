using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>Builds the coordinators of leader-based keyspaces, which share what is known about each Raft group's leader.</summary>
public sealed class RaftCoordinators
{
    public RaftCoordinators(
        ClusterContext cluster, ILeaderView leaders, CoordinatorCounters counters, LeaderOptions options, ReadCoordinator reads, WaitQueues queues)
    {
        var requests = new LeaderRequests(cluster, leaders, cluster.Maps.MembersOf, options);
        var survey = new GroupSurvey(cluster.Messenger, cluster.Distances);
        Members = new MemberCatchUp(survey, requests, cluster.Liveness, cluster.Time);
        var own = new OwnWrites(Members, cluster);
        All = new Coordinators(
            new LeaderReadCoordinator(requests, survey, own, reads, cluster),
            new LeaderWriteCoordinator(cluster, requests, own, Members, counters),
            new ConditionalWriteCoordinator(cluster, requests, own, queues, counters));
    }

    /// <summary>Waits for the members of a Raft group to catch up.</summary>
    public MemberCatchUp Members { get; }

    public Coordinators All { get; }
}
