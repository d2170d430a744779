using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>Coordinates writes to leader-based tables. A write goes to its Raft group's leader and succeeds once a majority has it on disk. Members apply it a
/// moment later. A read above ONE waits until the write is applied, and a write at ALL waits until every live member has applied it.</summary>
internal sealed class LeaderWriteCoordinator(
    ClusterContext cluster, LeaderRequests requests, OwnWrites own, MemberCatchUp catchUp, CoordinatorCounters counters) : IWriteCoordinator
{
    public async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
    {
        var began = cluster.Time.GetTimestamp();
        var members = cluster.Maps.For(request.Keyspace.Name)?.Lookup(request.Token) ?? ReplicaSet.Empty;
        var answer = await requests.WriteAsync(members, isConditional: false, request.Mutation.Span, request.Timeout, request.IsOfRestore);
        if (answer.Result == RequestResult.Success)
        {
            own.Acknowledged(members, request.Token);
            var wantsAll = request.Requirement.Scope == RequirementScope.Anywhere && request.Requirement.In(members.Count) >= members.Count;
            if (wantsAll && !await catchUp.WaitAsync(members, null, request.Timeout - cluster.Time.GetElapsedTime(began)))
            {
                answer = answer with { Result = RequestResult.Timeout };
            }
        }

        if (answer.Result != RequestResult.Moved)
        {
            counters.WriteEnded(answer.Result);
        }

        var report = request.WantReport ? BuildReport(members, answer, cluster.Time.GetElapsedTime(began)) : null;
        return new WriteOutcome(members.OutcomeOf(answer.Result, answer.Alive), report);
    }

    /// <summary>Builds the replica report. Only the leader's reply is known: Raft replication is invisible to the coordinator.</summary>
    private static ReplicaReport BuildReport(ReplicaSet members, LeaderAnswer answer, TimeSpan after)
    {
        var entries = new List<ReplicaReportEntry>();
        foreach (var node in members.Nodes)
        {
            var wasAsked = node == answer.Leader;
            var answered = wasAsked && answer.Result == RequestResult.Success;
            entries.Add(new ReplicaReportEntry(node, wasAsked, ReplicaReport.WriteRole, answered ? after : null, null, Stale: false, Repaired: false) { Leads = answered });
        }

        return new ReplicaReport { Replicas = entries, Required = members.Majority, IsLeaderBased = true };
    }
}
