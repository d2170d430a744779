using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Quorums;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// Decides a write: whether to begin it, and after which reply the client is answered with what. Pure; reused from write to write. The
/// mutation goes to every replica that is alive, also to those whose answer does not count for the level.
/// </summary>
/// <remarks>
/// Decided once: by the acknowledgement that meets the requirement; by the failure after which failures alone forbid it; or, when nobody is
/// left who could still answer, as a timeout, because whether it was applied where no answer came from is unknown.
/// The acknowledgement that meets the requirement decides only when the coordinator's own replica has answered, too, or is late (<see cref="OwnReplica"/>). Where that one is needed, it is
/// waited for as long as it takes, and nothing makes up for its failure.
/// At ANY a durable hint is as good as an acknowledgement, and every replica that fails may leave one: so it is only decided against when nothing is
/// on its way any more, neither a reply nor a hint, and the sending has ended.
/// </remarks>
internal sealed class WriteCore
{
    private readonly ResponseTally _tally = new();
    private bool _unavailable;
    private int _hintsSent;
    private int _onTheWay;
    private int _own;
    private bool _ownIsOut;
    private bool _needsOwn;
    private bool _hasMoved;

    /// <summary>What the client is told. Valid once decided.</summary>
    public RequestOutcome Outcome { get; private set; }

    public bool IsDecided { get; private set; }

    /// <summary>Whether a durable hint is enough, and is still of use.</summary>
    public bool WantsHints => HintSuffices && !IsDecided;

    /// <summary>Enough have answered, and what is left to wait for is the coordinator's own replica.</summary>
    public bool WaitsForOwn => !IsDecided && _ownIsOut && !_needsOwn && _tally.IsMet;

    private bool HintSuffices { get; set; }

    /// <param name="own">The slot of the coordinator's own replica; -1: it has none, or does not wait for it.</param>
    /// <param name="needsOwn">Whether that one must acknowledge.</param>
    /// <returns>False: unavailable, and nothing must be sent.</returns>
    public bool Begin(ReplicaSet replicas, ReplicaRequirement requirement, ReadOnlySpan<bool> alive, int own = -1, bool needsOwn = false)
    {
        _own = own;
        _needsOwn = needsOwn;
        _ownIsOut = own >= 0 && alive[own];
        _tally.Begin(replicas, requirement, alive);
        HintSuffices = requirement.HintSuffices;
        _hasMoved = false;
        _hintsSent = 0;
        _onTheWay = 1;
        foreach (var one in alive)
        {
            _onTheWay += one ? 1 : 0;
        }

        _unavailable = _tally.IsUnavailable(out var required, out var aliveCount) || (needsOwn && !_ownIsOut);
        IsDecided = _unavailable && !HintSuffices;
        Outcome = new RequestOutcome(RequestResult.Unavailable, required, aliveCount, 0, DataPresent: false);
        return !IsDecided;
    }

    /// <summary>True if this reply decides: the client is answered with <see cref="Outcome"/> now.</summary>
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

        _onTheWay--;
        _ownIsOut &= slot != _own;
        return _needsOwn && slot == _own && status != ReplyStatus.Ok && !IsDecided
            ? Decide(status is ReplyStatus.Timeout or ReplyStatus.Unreachable or ReplyStatus.Lost ? RequestResult.Timeout : RequestResult.Failure)
            : Decide();
    }

    /// <summary>It is not waited for any longer. As for <see cref="OnReply"/>.</summary>
    public bool OwnIsLate()
    {
        _ownIsOut = false;
        return Decide();
    }

    /// <summary>All has been sent that is sent at the start. As for <see cref="OnReply"/>.</summary>
    public bool EndSending()
    {
        _onTheWay--;
        return HintSuffices && Decide();
    }

    /// <summary>A hint is on its way whose end will be told.</summary>
    public void HintSent()
    {
        _hintsSent++;
        _onTheWay++;
    }

    /// <summary>As for <see cref="OnReply"/>.</summary>
    public bool OnHint(bool durable)
    {
        _onTheWay--;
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
            return !_ownIsOut && Decide(RequestResult.Success);
        }

        if (HintSuffices)
        {
            return _onTheWay == 0 && Decide(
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
            // Whatever else happened: who is asked for it now is not who was.
            Outcome = _tally.Outcome(_hasMoved && result != RequestResult.Success ? RequestResult.Moved : result, dataPresent: false);
        }

        return true;
    }
}
