using Coterie.Cluster.Ring;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Coordinates writes to leader-based tables: each goes to the leader of its group, and is answered when a majority has it on disk. It is applied a moment later: reads above ONE wait for
/// that, and so does a write at ALL, for every member that is up.
/// </summary>
public sealed class LeaderWriteCoordinator : IWriteCoordinator
{
    private readonly LeaderRequests _requests;
    private readonly OwnWrites _own;
    private readonly MemberCatchUp _catchUp;
    private readonly ReplicaMaps _maps;
    private readonly CoordinatorCounters _counters;
    private readonly TimeProvider _time;
    private readonly MovedRanges _moved;

    internal LeaderWriteCoordinator(LeaderRequests requests, OwnWrites own, MemberCatchUp catchUp, ReplicaMaps maps, CoordinatorCounters counters, TimeProvider time, MovedRanges moved)
    {
        _moved = moved;
        _time = time;
        _requests = requests;
        _own = own;
        _catchUp = catchUp;
        _maps = maps;
        _counters = counters;
    }

    public async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
    {
        var began = _time.GetTimestamp();
        var (members, answer) = await AskAsync(request, request.Timeout);
        if (answer.Result == RequestResult.Moved)
        {
            (members, answer) = await _moved.AgainAsync(request.Timeout - _time.GetElapsedTime(began), left => AskAsync(request, left), static one => one.Answer.Result)
                ?? (members, answer with { Result = RequestResult.Timeout });
        }

        if (answer.Result == RequestResult.Success)
        {
            _own.Acknowledged(members, request.Token);
            var wantsAll = request.Requirement.Scope == RequirementScope.Anywhere && request.Requirement.In(members.Count) >= members.Count;
            if (wantsAll && !await _catchUp.WaitAsync(members, null, request.Timeout - _time.GetElapsedTime(began)))
            {
                answer = answer with { Result = RequestResult.Timeout };
            }
        }

        _counters.WriteEnded(answer.Result);
        return new WriteOutcome(members.OutcomeOf(answer.Result), request.WantVote ? Cast(members, answer, _time.GetElapsedTime(began)) : null);
    }

    private async ValueTask<(ReplicaSet Members, LeaderAnswer Answer)> AskAsync(WriteRequest request, TimeSpan timeout)
    {
        var members = _maps.For(request.Keyspace.Name)?.Lookup(request.Token) ?? ReplicaSet.Empty;
        return (members, await _requests.WriteAsync(members, _maps.Metadata.FormatLevel, isConditional: false, request.Mutation.Span, timeout));
    }

    /// <summary>The coordinator sees the leader alone: who else has the write is between the members.</summary>
    private static Vote Cast(ReplicaSet members, LeaderAnswer answer, TimeSpan after)
    {
        var entries = new List<VoteEntry>();
        foreach (var node in members.Nodes)
        {
            var wasAsked = node == answer.Leader;
            var answered = wasAsked && answer.Result == RequestResult.Success;
            entries.Add(new VoteEntry(node, wasAsked, Vote.WriteRole, answered ? after : null, null, Stale: false, Repaired: false) { Leads = answered });
        }

        return new Vote { Replicas = entries, Required = members.Majority, IsOfGroup = true };
    }
}
