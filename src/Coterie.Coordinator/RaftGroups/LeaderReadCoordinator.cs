using System.Collections.Concurrent;
using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Reads;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Coordinates reads of leader-based tables. At ONE any replica serves the read; it may be stale, but includes the writes made through
/// this node. Other levels are linearizable: the Raft leader confirms its leadership, applies all earlier commits, and then serves the
/// read. With fewer than three local copies, a read at LOCAL_ONE waits only briefly for the leader, and is otherwise served as at ONE.
/// </summary>
internal sealed class LeaderReadCoordinator(
    LeaderRequests requests, GroupSurvey survey, OwnWrites own, ReadCoordinator reads, ClusterContext cluster) : IReadCoordinator
{
    private const int BarriersAtOnce = 64;

    private static readonly ReplicaRequirement One = new(RequirementScope.Anywhere, 1);

    private readonly ConcurrentDictionary<NodeId, ReplicaSet> _alone = [];

    public ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
    {
        if (!request.AnyReplica)
        {
            return new ValueTask<ReadOutcome>(ReadAtLeadersAsync(request));
        }

        Token? token = request.Command.PartitionKey is null ? null : request.Command.Token;
        List<ReplicaSet>? behind = null;
        foreach (var members in MembersOf(request))
        {
            if (own.MayBeMissed(members, token))
            {
                (behind ??= []).Add(members);
            }
        }

        return behind is null ? ReadAnywhereAsync(request) : new ValueTask<ReadOutcome>(ReadAfterOwnWritesAsync(request, behind));
    }

    private async Task<ReadOutcome> ReadAfterOwnWritesAsync(ReadRequest request, List<ReplicaSet> behind)
    {
        foreach (var members in behind)
        {
            await own.CatchUpAsync(members);
        }

        return await ReadAnywhereAsync(request);
    }

    private ValueTask<ReadOutcome> ReadAnywhereAsync(ReadRequest request) =>
        request.WantReport ? new ValueTask<ReadOutcome>(ReadWithLagAsync(request)) : reads.ReadAsync(request);

    /// <summary>Reads from any replica and adds its lag to the replica report, unless the read spans several Raft groups.</summary>
    private async Task<ReadOutcome> ReadWithLagAsync(ReadRequest request)
    {
        if (MembersOf(request).Take(2).ToList() is not [var members])
        {
            return await reads.ReadAsync(request);
        }

        var before = await survey.AskAsync(members);
        var outcome = await reads.ReadAsync(request);
        return outcome.Report is { } report ? outcome with { Report = GroupSurvey.WithProgress(report, before, await survey.AskAsync(members)) } : outcome;
    }

    private async Task<ReadOutcome> ReadAtLeadersAsync(ReadRequest request)
    {
        var began = cluster.Time.GetTimestamp();
        while (true)
        {
            var left = request.Timeout - cluster.Time.GetElapsedTime(began);
            var leaders = new Dictionary<GroupId, ReplicaSet>();
            foreach (var (members, barrier) in StartBarriers(request, left))
            {
                var answer = await barrier;
                if (answer.Result != RequestResult.Success)
                {
                    return MayDoWithoutLeader(request, members)
                        ? await ReadAsync(request with { AnyReplica = true, Requirement = request.Requirement.Exactly(1) })
                        : new ReadOutcome(members.OutcomeOf(answer.Result, answer.Alive), [], Exhausted: false, null);
                }

                leaders[members.Group] = _alone.GetOrAdd(answer.Leader, static node => new ReplicaSet([node], [""], ""));
            }

            var outcome = await reads.ReadFromAsync(
                request with { Requirement = One, Timeout = left }, members => leaders.GetValueOrDefault(members.Group, ReplicaSet.Empty));

            // Unavailable here means that the leader just died or the rows moved to another Raft group, so start over.
            if (outcome.Outcome.Result != RequestResult.Unavailable)
            {
                return outcome.Report is { } report ? outcome with { Report = GroupSurvey.AsLeaderRead(report) } : outcome;
            }

            if (cluster.Time.GetElapsedTime(began) >= request.Timeout)
            {
                return outcome with { Outcome = outcome.Outcome with { Result = RequestResult.Timeout } };
            }
        }
    }

    /// <summary>Asks the leaders of the read's groups for their barriers. A scan asks many at once, since each may be far away.</summary>
    private IEnumerable<(ReplicaSet Members, Task<LeaderAnswer> Barrier)> StartBarriers(ReadRequest request, TimeSpan timeout)
    {
        foreach (var some in MembersOf(request).Chunk(BarriersAtOnce))
        {
            foreach (var started in Array.ConvertAll(some, members => (members, requests.BarrierAsync(members, WaitFor(members)))))
            {
                yield return started;
            }
        }

        // A barrier takes a round trip to the leader, and one from there to a majority.
        TimeSpan WaitFor(ReplicaSet members) => MayDoWithoutLeader(request, members)
            ? cluster.Distances.Wait(TwoCopies.ReadWait(timeout), trips: 2, members.Nodes.AsSpan())
            : timeout;
    }

    private static bool MayDoWithoutLeader(in ReadRequest request, ReplicaSet members) =>
        request.Requirement.Share == ReplicaShare.MajorityOrOne && members.PresentIn(request.Requirement.Scope) < 3;

    /// <summary>The members of each Raft group that the read may touch.</summary>
    private IEnumerable<ReplicaSet> MembersOf(ReadRequest request)
    {
        var map = cluster.Maps.For(request.Keyspace.Name);
        if (request.Command.PartitionKey is not null)
        {
            return map is null ? [] : [map.Lookup(request.Command.Token)];
        }

        return (map?.Ranges ?? [])
            .Where(range => range.End.CompareTo(request.Command.Token) >= 0 && range.Start.CompareTo(request.Command.EndToken) <= 0)
            .Select(static range => range.Replicas)
            .DistinctBy(static members => members.Group);
    }
}
