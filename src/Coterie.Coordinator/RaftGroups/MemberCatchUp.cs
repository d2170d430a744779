using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>Waits until Raft members have applied the committed entries. Writes are acknowledged at commit and applied later.</summary>
public sealed class MemberCatchUp
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private readonly GroupSurvey _survey;
    private readonly LeaderRequests _requests;
    private readonly ILiveness _liveness;
    private readonly TimeProvider _time;

    internal MemberCatchUp(GroupSurvey survey, LeaderRequests requests, ILiveness liveness, TimeProvider time)
    {
        _survey = survey;
        _requests = requests;
        _liveness = liveness;
        _time = time;
    }

    /// <param name="alone">
    /// The only node to wait for, if it is a member; otherwise all members are awaited. Members that are down, sick or leave meanwhile are
    /// skipped, and those that join are included.
    /// </param>
    /// <returns>False on timeout, including when no leader can report the commit index.</returns>
    public async Task<bool> WaitAsync(ReplicaSet members, NodeId? alone, TimeSpan maxWait)
    {
        var began = _time.GetTimestamp();
        long? committed = null;
        var ready = new List<NodeId>();
        while (Next(members = _requests.CurrentMembers(members), alone, ready) is { } next)
        {
            var left = maxWait - _time.GetElapsedTime(began);
            if (left <= TimeSpan.Zero)
            {
                return false;
            }

            var isFurther = false;
            if (committed is null)
            {
                // A node outside the group sees no elections. If the last leader that it knows has stepped down, a barrier finds the new one.
                committed = await CommittedAsync(_requests.LeaderOf(members), members, left)
                    ?? (await _requests.BarrierAsync(members, left) is { Result: RequestResult.Success } found ? await CommittedAsync(found.Leader, members, left) : null);
                isFurther = committed is not null;
            }
            else if (IsSkipped(next, alone) || await _survey.AskAsync(next, members, left) is { } there && there.Applied >= committed)
            {
                ready.Add(next);
                isFurther = true;
            }

            if (!isFurther)
            {
                await Task.Delay(Pause, _time);
            }
        }

        return true;
    }

    /// <summary>
    /// Waits until one member has applied every write that any leader has acknowledged. It starts with a read barrier, because a deposed
    /// leader that has not noticed yet may be unaware of later commits.
    /// </summary>
    public async Task<bool> ConfirmAsync(ReplicaSet members, NodeId node, TimeSpan maxWait)
    {
        var began = _time.GetTimestamp();
        var confirmed = await _requests.BarrierAsync(members, maxWait);
        if (confirmed.Result != RequestResult.Success || await _survey.AskAsync(confirmed.Leader, members, maxWait) is not { } leader)
        {
            return false;
        }

        while (_time.GetElapsedTime(began) < maxWait)
        {
            if (await _survey.AskAsync(node, members, maxWait) is { } there && there.Applied >= leader.Applied)
            {
                return true;
            }

            await Task.Delay(Pause, _time);
        }

        return false;
    }

    private bool IsSkipped(NodeId member, NodeId? alone) => member == alone ? !_liveness.IsAlive(member) : !_liveness.IsHealthy(member);

    /// <summary>The group's commit index; null if the node is not its leader.</summary>
    private async Task<long?> CommittedAsync(NodeId? leader, ReplicaSet members, TimeSpan maxWait) =>
        leader is { } node && await _survey.AskAsync(node, members, maxWait) is { Leads: true } progress ? progress.Committed : null;

    private static NodeId? Next(ReplicaSet members, NodeId? alone, List<NodeId> ready)
    {
        foreach (var node in members.Nodes)
        {
            if (!ready.Contains(node) && (node == alone || alone is not { } one || !members.Contains(one)))
            {
                return node;
            }
        }

        return null;
    }
}
