using System.Collections.Concurrent;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Reads;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Coordinates reads of leader-based tables. At ONE and LOCAL_ONE any replica serves the read; it may be stale, but includes the writes
/// made through this node. Other levels are linearizable: the Raft leader confirms its leadership, applies all earlier commits, and then
/// serves the read.
/// </summary>
internal sealed class LeaderReadCoordinator : IReadCoordinator
{
    private static readonly ReplicaRequirement One = new(RequirementScope.Anywhere, 1);

    private readonly LeaderRequests _requests;
    private readonly GroupSurvey _survey;
    private readonly OwnWrites _own;
    private readonly ReadCoordinator _reads;
    private readonly ReplicaMaps _maps;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<NodeId, ReplicaSet> _alone = [];

    internal LeaderReadCoordinator(LeaderRequests requests, GroupSurvey survey, OwnWrites own, ReadCoordinator reads, ReplicaMaps maps, TimeProvider time)
    {
        _requests = requests;
        _survey = survey;
        _own = own;
        _reads = reads;
        _maps = maps;
        _time = time;
    }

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
            if (_own.MayBeMissed(members, token))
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
            await _own.CatchUpAsync(members);
        }

        return await ReadAnywhereAsync(request);
    }

    private ValueTask<ReadOutcome> ReadAnywhereAsync(ReadRequest request) =>
        request.WantReport ? new ValueTask<ReadOutcome>(ReadWithLagAsync(request)) : _reads.ReadAsync(request);

    /// <summary>Reads from any replica and adds its lag to the replica report, unless the read spans several Raft groups.</summary>
    private async Task<ReadOutcome> ReadWithLagAsync(ReadRequest request)
    {
        if (MembersOf(request).Take(2).ToList() is not [var members])
        {
            return await _reads.ReadAsync(request);
        }

        var before = await _survey.AskAsync(members);
        var outcome = await _reads.ReadAsync(request);
        return outcome.Report is { } report ? outcome with { Report = GroupSurvey.WithProgress(report, before, await _survey.AskAsync(members)) } : outcome;
    }

    private async Task<ReadOutcome> ReadAtLeadersAsync(ReadRequest request)
    {
        var began = _time.GetTimestamp();
        while (true)
        {
            var left = request.Timeout - _time.GetElapsedTime(began);
            var leaders = new Dictionary<GroupId, ReplicaSet>();
            foreach (var members in MembersOf(request))
            {
                var answer = await _requests.BarrierAsync(members, left);
                if (answer.Result != RequestResult.Success)
                {
                    return new ReadOutcome(members.OutcomeOf(answer.Result), [], Exhausted: false, null);
                }

                leaders[members.Group] = _alone.GetOrAdd(answer.Leader, static node => new ReplicaSet([node], [""], ""));
            }

            var outcome = await _reads.ReadFromAsync(
                request with { Requirement = One, Timeout = left }, members => leaders.GetValueOrDefault(members.Group, ReplicaSet.Empty));

            // Unavailable here means that the leader just died or the rows moved to another Raft group, so start over.
            if (outcome.Outcome.Result != RequestResult.Unavailable || _time.GetElapsedTime(began) >= request.Timeout)
            {
                return outcome.Report is { } report ? outcome with { Report = GroupSurvey.AsLeaderRead(report) } : outcome;
            }
        }
    }

    /// <summary>The members of each Raft group that the read may touch.</summary>
    private IEnumerable<ReplicaSet> MembersOf(ReadRequest request)
    {
        var map = _maps.For(request.Keyspace.Name);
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
