using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Quorums;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// The state machine of a quorum write: decides whether it can start, which reply completes it, and with what outcome. The mutation goes to
/// every live replica, even those that do not count toward the consistency level. Pure and reusable.
/// </summary>
/// <remarks>
/// A write is decided once. It succeeds when enough replicas have acknowledged, and fails when failures alone make that impossible. It
/// times out when too few can still reply, since a silent replica may have applied it.
/// Success also waits until the local replica has replied or is late (<see cref="OwnReplica"/>). If that replica is required, the wait is
/// not cut short, and its failure fails the write. The same brief wait applies to the second of <see cref="TwoCopies"/>.
/// At ANY, a durable hint counts as an acknowledgement, and each failed replica may produce one. So the write fails only after the sending
/// has ended and no reply or hint is outstanding.
/// </remarks>
internal sealed class WriteCore
{
    private readonly ResponseTally _tally = new();
    private bool _unavailable;
    private int _hintsSent;
    private int _inFlight;
    private int _own;
    private int _repliesWanted;
    private bool _ownIsPending;
    private bool _needsOwn;
    private bool _hasMoved;

    /// <summary>The outcome for the client, valid once the write is decided.</summary>
    public RequestOutcome Outcome { get; private set; }

    public bool IsDecided { get; private set; }

    /// <summary>Whether a durable hint would still make this write succeed (at ANY).</summary>
    public bool WantsHints => HintSuffices && !IsDecided;

    /// <summary>Whether enough replicas have acknowledged, and the write is waiting for one that it can do without.</summary>
    public bool WaitsBriefly => !IsDecided && (_repliesWanted > 0 || WaitsForOwn) && _tally.IsMet;

    public bool WaitsForOwn => _ownIsPending && !_needsOwn;

    private bool HintSuffices { get; set; }

    /// <param name="own">The local replica's slot; -1 if there is none or the write does not wait for it.</param>
    /// <param name="needsOwn">Whether the local replica must acknowledge.</param>
    /// <returns>False if too few replicas are alive, in which case nothing may be sent.</returns>
    public bool Begin(
        ReplicaSet replicas, ReplicaRequirement requirement, ReadOnlySpan<bool> alive, int own = -1, bool needsOwn = false,
        bool awaitsTwo = false)
    {
        _repliesWanted = awaitsTwo ? 2 : 0;
        _own = own;
        _needsOwn = needsOwn;
        _ownIsPending = own >= 0 && alive[own];
        _tally.Begin(replicas, requirement, alive);
        HintSuffices = requirement.HintSuffices;
        _hasMoved = false;
        _hintsSent = 0;
        _inFlight = 1;
        foreach (var one in alive)
        {
            _inFlight += one ? 1 : 0;
        }

        _unavailable = _tally.IsUnavailable(out var required, out var aliveCount) || (needsOwn && !_ownIsPending);
        IsDecided = _unavailable && !HintSuffices;

        // At ANY the write goes to the live replicas even if they are too few, and may then be applied.
        _unavailable &= !alive.Contains(true);
        Outcome = new RequestOutcome(RequestResult.Unavailable, required, aliveCount, 0, DataPresent: false);
        return !IsDecided;
    }

    /// <summary>Handles a replica's reply. Returns true if it decides the write, so that <see cref="Outcome"/> can be sent.</summary>
    public bool OnReply(int slot, ReplyStatus status)
    {
        switch (status)
        {
            case ReplyStatus.Ok:
                _tally.Acknowledge(slot);
                break;
            case ReplyStatus.Timeout or ReplyStatus.Unreachable or ReplyStatus.Lost:
                _tally.Lose(slot);
                break;
            default:
                _hasMoved |= status == ReplyStatus.Moved;
                _tally.Fail(slot, status == ReplyStatus.Overloaded);
                break;
        }

        _inFlight--;
        _ownIsPending &= slot != _own;
        _repliesWanted -= _tally.Counts(slot) ? 1 : 0;
        return _needsOwn && slot == _own && status != ReplyStatus.Ok && !IsDecided
            ? Decide(status is ReplyStatus.Timeout or ReplyStatus.Unreachable or ReplyStatus.Lost ? RequestResult.Timeout : RequestResult.Failure)
            : Decide();
    }

    /// <summary>Ends the brief wait. Returns true if that decides the write.</summary>
    public bool StopWaiting()
    {
        _ownIsPending &= _needsOwn;
        _repliesWanted = 0;
        return Decide();
    }

    /// <summary>Records that all initial messages have been sent. Returns true if that decides the write.</summary>
    public bool EndSending()
    {
        _inFlight--;
        return HintSuffices && Decide();
    }

    /// <summary>Records a hint being stored, whose result will arrive in <see cref="OnHint"/>.</summary>
    public void HintSent()
    {
        _hintsSent++;
        _inFlight++;
    }

    /// <summary>Handles the result of storing a hint. Returns true if it decides the write.</summary>
    public bool OnHint(bool durable)
    {
        _inFlight--;
        return durable && WantsHints ? Decide(RequestResult.Success) : Decide();
    }

    private bool Decide()
    {
        if (IsDecided)
        {
            return false;
        }

        if (_tally.IsMet)
        {
            return !_ownIsPending && _repliesWanted <= 0 && Decide(RequestResult.Success);
        }

        if (HintSuffices)
        {
            return _inFlight == 0 && Decide(
                _unavailable && _hintsSent == 0 ? RequestResult.Unavailable : _tally.FailuresForbid && _hintsSent == 0 ? Refusal : RequestResult.Timeout);
        }

        return _tally.FailuresForbid ? Decide(Refusal) : !_tally.CanBeMet && Decide(RequestResult.Timeout);
    }

    private RequestResult Refusal => _tally.Overloaded == _tally.Failed ? RequestResult.Overloaded : RequestResult.Failure;

    private bool Decide(RequestResult result)
    {
        IsDecided = true;
        if (result != RequestResult.Unavailable)
        {
            // If the range moved, report that instead of the failure.
            Outcome = _tally.Outcome(_hasMoved && result != RequestResult.Success ? RequestResult.Moved : result, dataPresent: false);
        }

        return true;
    }
}
