namespace Coterie.Cluster.Consensus.Paxos;

/// <summary>
/// The proposer of single-decree Paxos (Lamport, "Paxos Made Simple", 2001, §2.2): tries to get a value chosen and learns which one was.
/// Does no I/O: it is fed replies and timeouts, and returns the next action. Acceptors are numbered from 0.
/// </summary>
/// <remarks>
/// Safety: in phase 1 a quorum promises and reports its accepted values. If there are any, the one with the highest ballot <em>must</em> be
/// proposed instead of the proposer's own, because it may have been chosen already. Any two quorums intersect, so a chosen value is always
/// seen. Lost, duplicate, late or reordered replies only cost time: replies to other ballots and phases are ignored, and each acceptor
/// counts once.
/// </remarks>
public sealed class Proposer
{
    private readonly NodeId _self;
    private readonly ReadOnlyMemory<byte> _own;
    private readonly Answer[] _answers;
    private readonly int _quorum;
    private Phase _phase;
    private Ballot _highestAccepted;
    private long _highestRound;
    private bool _lacksCommonValue;

    /// <param name="quorum">How many acceptors must agree. Any two quorums must intersect, so this is a majority.</param>
    /// <param name="value">The value that this proposer wants chosen.</param>
    /// <param name="aboveRound">A round known to have been tried; the proposer starts above it.</param>
    public Proposer(NodeId self, int acceptors, int quorum, ReadOnlyMemory<byte> value, long aboveRound)
    {
        _self = self;
        _own = value;
        _answers = new Answer[acceptors];
        _quorum = quorum;
        _highestRound = aboveRound;
    }

    private enum Phase : byte
    {
        Idle,
        Preparing,
        Accepting,
        Decided,
    }

    private enum Answer : byte
    {
        Awaited,
        Yes,
        No,
    }

    /// <summary>
    /// Whether a value is chosen only if every acceptor still reports it. One promise with another value or none then frees the proposer
    /// to use its own. Without that, a value that some have accepted and another refuses would be proposed for ever.
    /// </summary>
    public bool NeedsUnanimity { get; init; }

    /// <summary>The ballot of the current attempt.</summary>
    /// <remarks>Invariant: each attempt has a higher round than every ballot that this proposer has used or seen.</remarks>
    public Ballot Ballot { get; private set; }

    /// <summary>The value proposed in phase 2, and finally the decided value.</summary>
    /// <remarks>
    /// Invariant: it is the value with the highest ballot among this attempt's promises, or the proposer's own if they report none (but see
    /// <see cref="NeedsUnanimity"/>). It does not change in phase 2, so a ballot has one value.
    /// </remarks>
    public ReadOnlyMemory<byte> Value { get; private set; }

    /// <summary>The highest round seen anywhere: the next attempt will be above it.</summary>
    public long HighestRound => _highestRound;

    /// <summary>Starts a new attempt with a ballot above all seen so far.</summary>
    public ProposerOutput Begin()
    {
        Check.That(_phase != Phase.Decided);
        _highestRound++;
        Ballot = new Ballot(_highestRound, _self);
        Value = _own;
        (_highestAccepted, _lacksCommonValue) = (Ballot.None, false);
        _phase = Phase.Preparing;
        Array.Clear(_answers);
        return ProposerOutput.SendPrepare;
    }

    public ProposerOutput OnPrepareReply(int acceptor, in PrepareReply reply)
    {
        Observe(reply.Promised);
        if (_phase != Phase.Preparing || reply.Ballot != Ballot)
        {
            return ProposerOutput.None;
        }

        if (!reply.Granted)
        {
            return OnNoAnswer(acceptor);
        }

        if (_answers[acceptor] == Answer.Yes)
        {
            return ProposerOutput.None;
        }

        _answers[acceptor] = Answer.Yes;
        _lacksCommonValue |= reply.Accepted == Ballot.None
            || (_highestAccepted > Ballot.None && !reply.Value.Span.SequenceEqual(Value.Span));
        if (reply.Accepted > _highestAccepted)
        {
            _highestAccepted = reply.Accepted;
            Value = reply.Value;
        }

        if (Count(Answer.Yes) < _quorum)
        {
            return ProposerOutput.None;
        }

        Value = NeedsUnanimity && _lacksCommonValue ? _own : Value;
        _phase = Phase.Accepting;
        Array.Clear(_answers);
        return ProposerOutput.SendAccept;
    }

    public ProposerOutput OnAcceptReply(int acceptor, in AcceptReply reply)
    {
        Observe(reply.Promised);
        if (_phase != Phase.Accepting || reply.Ballot != Ballot)
        {
            return ProposerOutput.None;
        }

        if (!reply.Granted)
        {
            return OnNoAnswer(acceptor);
        }

        _answers[acceptor] = Answer.Yes;
        if (Count(Answer.Yes) < _quorum)
        {
            return ProposerOutput.None;
        }

        _phase = Phase.Decided;
        return ProposerOutput.Decided;
    }

    /// <summary>
    /// Records that the last request to this acceptor was lost, timed out, was refused or failed. A later grant still counts: a duplicated
    /// prepare is first granted and then refused, and the two replies may be reordered.
    /// </summary>
    public ProposerOutput OnNoAnswer(int acceptor)
    {
        if (_phase is not (Phase.Preparing or Phase.Accepting) || _answers[acceptor] != Answer.Awaited)
        {
            return ProposerOutput.None;
        }

        _answers[acceptor] = Answer.No;
        if (_answers.Length - Count(Answer.No) >= _quorum)
        {
            return ProposerOutput.None;
        }

        _phase = Phase.Idle;
        return ProposerOutput.Failed;
    }

    private void Observe(Ballot ballot) => _highestRound = Math.Max(_highestRound, ballot.Round);

    private int Count(Answer answer)
    {
        var count = 0;
        foreach (var given in _answers)
        {
            count += given == answer ? 1 : 0;
        }

        return count;
    }
}

/// <summary>The action that the proposer requests after an input.</summary>
public enum ProposerOutput : byte
{
    /// <summary>Keep waiting.</summary>
    None = 0,

    /// <summary>Send a prepare with <see cref="Proposer.Ballot"/> to every acceptor.</summary>
    SendPrepare,

    /// <summary>Send an accept with <see cref="Proposer.Ballot"/> and <see cref="Proposer.Value"/> to every acceptor.</summary>
    SendAccept,

    /// <summary><see cref="Proposer.Value"/> is chosen permanently. It may be another proposer's value.</summary>
    Decided,

    /// <summary>
    /// This ballot cannot reach a majority any more. Back off for a random time, so that proposers do not keep preempting each other, and
    /// retry.
    /// </summary>
    Failed,
}
