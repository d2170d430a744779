using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Quorums;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.Reads.Repair;

/// <summary>The state machine of a blocking read repair. The client is answered once the required number of replicas have the read's result, so that later
/// reads at that level cannot go back in time. A replica has the result if it was missing nothing, or has acknowledged all its repairs. If one fails or is slow, all
/// repairs go to a reserve: a replica that took no part in the read and counts toward the same requirement. Pure.</summary>
/// <remarks>Invariant: while the repair is undecided, a mutation is in flight. Each mutation gets a reply or times out, so the repair ends. A reserve in
/// another data centre would break the invariant: its reply would decide nothing, and nothing would be left to wait for.</remarks>
internal sealed class RepairCore
{
    private readonly ResponseTally _tally = new();
    private readonly List<int> _reserves = [];
    private readonly int[] _waiting;
    private bool _hasMoved;

    /// <param name="alive">Whether each replica is alive, by slot.</param>
    /// <param name="takesPart">Whether each replica returned rows for the read, by slot.</param>
    /// <param name="mutations">The number of repair mutations sent to each replica, by slot.</param>
    public RepairCore(
        ReplicaSet replicas,
        ReplicaRequirement requirement,
        ReadOnlySpan<bool> alive,
        ReadOnlySpan<bool> takesPart,
        ReadOnlySpan<int> mutations)
    {
        _tally.Begin(replicas, requirement, alive);
        _waiting = mutations.ToArray();
        for (var slot = 0; slot < alive.Length; slot++)
        {
            if (takesPart[slot] && mutations[slot] == 0)
            {
                _tally.Acknowledge(slot);
            }
            else if (alive[slot] && !takesPart[slot] && _tally.Counts(slot))
            {
                _reserves.Add(slot);
            }
        }

        Decide();
    }

    public bool IsDecided { get; private set; }

    /// <summary>The outcome, valid once decided. A repair that cannot complete makes the read time out, with data present.</summary>
    public RequestOutcome Outcome { get; private set; }

    /// <summary>Handles a reply to a repair. Returns the slot of a reserve replica that must be sent all repairs, or -1.</summary>
    /// <param name="reserveMutations">The number of mutations that a reserve replica would be sent.</param>
    public int OnReply(int slot, ReplyStatus status, int reserveMutations)
    {
        var instead = -1;
        if (_waiting[slot] == 0)
        {
            // This replica has already failed a repair, so it can no longer acknowledge them all.
            return instead;
        }

        if (status == ReplyStatus.Ok)
        {
            if (--_waiting[slot] == 0)
            {
                _tally.Acknowledge(slot);
            }
        }
        else
        {
            _waiting[slot] = 0;
            _hasMoved |= status == ReplyStatus.Moved;
            _tally.Lose(slot);
            if (!IsDecided && TryTakeReserve(slot, out instead))
            {
                _waiting[instead] = reserveMutations;
            }
        }

        Decide();
        return instead;
    }

    /// <summary>Returns the slots of the reserves that must be sent all repairs, because the repair is taking long.</summary>
    /// <param name="reserveMutations">The number of mutations that each of them is sent.</param>
    public List<int> OnSlow(int reserveMutations)
    {
        var needed = IsDecided ? [] : _reserves.FindAll(_tally.Needs);
        foreach (var slot in needed)
        {
            _reserves.Remove(slot);
            _waiting[slot] = reserveMutations;
        }

        return needed;
    }

    private bool TryTakeReserve(int failed, out int reserve)
    {
        var index = _reserves.FindIndex(slot => _tally.SameGroup(slot, failed));
        reserve = index < 0 ? -1 : _reserves[index];
        if (index >= 0)
        {
            _reserves.RemoveAt(index);
        }

        return index >= 0;
    }

    private void Decide()
    {
        if (!IsDecided && (_tally.IsMet || !_tally.CanBeMet))
        {
            IsDecided = true;
            Outcome = new RequestOutcome(
                _tally.IsMet ? RequestResult.Success : _hasMoved ? RequestResult.Moved : RequestResult.Timeout,
                _tally.Required, _tally.Answered, _tally.Failed, DataPresent: true);
        }
    }
}
