using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>Waits until members have in their tables what is committed when it is asked: a write is answered when it is committed, and applied a moment later.</summary>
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

    /// <param name="alone">If it is a member, only this one is waited for; null: all are. Who is down, or goes meanwhile, is not waited for; who comes is.</param>
    /// <returns>False: it took longer, or there is no leader who knows what is committed.</returns>
    public async Task<bool> WaitAsync(ReplicaSet members, NodeId? alone, TimeSpan patience)
    {
        var began = _time.GetTimestamp();
        long? committed = null;
        var ready = new List<NodeId>();
        while (Next(members = _requests.Now(members), alone, ready) is { } next)
        {
            var left = patience - _time.GetElapsedTime(began);
            if (left <= TimeSpan.Zero)
            {
                return false;
            }

            var isFurther = false;
            if (committed is null)
            {
                committed = _requests.LeaderOf(members) is { } leader && await _survey.AskAsync(leader, members, left) is { Leads: true } progress ? progress.Committed : null;
                isFurther = committed is not null;
            }
            else if (!_liveness.IsAlive(next) || await _survey.AskAsync(next, members, left) is { } there && there.Applied >= committed)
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
    /// The same of one member, and of all that any leader has told a client is written: who leads makes sure of it first. One that has been deposed, and does not know it yet, may not know what is committed
    /// since.
    /// </summary>
    public async Task<bool> ConfirmAsync(ReplicaSet members, NodeId node, TimeSpan patience)
    {
        var began = _time.GetTimestamp();
        var confirmed = await _requests.BarrierAsync(members, patience);
        if (confirmed.Result != RequestResult.Success || await _survey.AskAsync(confirmed.Leader, members, patience) is not { } leader)
        {
            return false;
        }

        while (_time.GetElapsedTime(began) < patience)
        {
            if (await _survey.AskAsync(node, members, patience) is { } there && there.Applied >= leader.Applied)
            {
                return true;
            }

            await Task.Delay(Pause, _time);
        }

        return false;
    }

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
