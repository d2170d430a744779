namespace Coterie.Raft;

/// <summary>How the leader sends entries to a follower.</summary>
internal enum ProgressState : byte
{
    /// <summary>The end of the follower's log is unknown, so the leader sends one message at a time.</summary>
    Probe,

    /// <summary>The end of the follower's log is known, so the leader sends messages without waiting for replies.</summary>
    Stream,

    /// <summary>The entries that the follower needs were compacted away, so it fetches a snapshot.</summary>
    Snapshot,
}

/// <summary>The leader's state for one follower (Raft figure 2, volatile state on leaders), including messages in flight.</summary>
internal sealed class FollowerProgress(long next)
{
    private const int HeartbeatsUntilLost = 3;

    private long _matchAtHeartbeat = -1;
    private int _heartbeatsWithoutProgress;

    public ProgressState State { get; private set; }

    /// <summary>Raft's matchIndex: the follower's durable log matches the leader's up to this index.</summary>
    /// <remarks>Invariant: it decreases only to 0, and only if the follower may lack acknowledged entries.</remarks>
    public long Match { get; private set; }

    /// <summary>Raft's nextIndex: the first entry to send.</summary>
    /// <remarks>Invariant: Match &lt; Next.</remarks>
    public long Next { get; private set; } = next;

    /// <summary>The number of append messages that have no reply yet.</summary>
    public int InFlight { get; private set; }

    /// <summary>True if the follower has replied since the leader's last quorum check.</summary>
    public bool IsActive { get; set; }

    /// <summary>True if the follower may have lost its persistent state, so that it counts toward no quorum.</summary>
    public bool IsPassive { get; set; }

    /// <summary>True from the offer of a snapshot until the follower has all committed entries.</summary>
    public bool IsRestoring { get; set; }

    public bool CanSend(int inFlightMax) => State switch
    {
        ProgressState.Probe => InFlight == 0,
        ProgressState.Stream => InFlight < inFlightMax,
        _ => false,
    };

    public void Sent(int entries)
    {
        InFlight++;
        if (State == ProgressState.Stream)
        {
            Next += entries;
        }
    }

    public void Accepted(long match)
    {
        InFlight = Math.Max(0, InFlight - 1);
        Match = Math.Max(Match, match);
        Next = Math.Max(Next, Match + 1);
        if (State == ProgressState.Probe || (State == ProgressState.Snapshot && match >= Next - 1))
        {
            State = ProgressState.Stream;
            InFlight = 0;
        }
    }

    /// <summary>Handles a rejected AppendEntries by moving nextIndex back and probing again. Returns false if the reply is stale.</summary>
    public bool OnRejected(long refused, long lastPossibleMatch)
    {
        // A passive follower may have lost entries that it acknowledged. So may one that refuses a probe after the last of them, as it does
        // when it has returned from a copy of its disk. If that reply is only late, entries are sent twice.
        var mayHaveLost = IsPassive || (State == ProgressState.Probe && refused == Match);
        if (State == ProgressState.Snapshot || (refused <= Match && !mayHaveLost))
        {
            return false;
        }

        if (mayHaveLost)
        {
            Match = 0;
        }

        State = ProgressState.Probe;
        InFlight = 0;
        Next = Math.Max(Match + 1, Math.Min(refused, lastPossibleMatch + 1));
        return true;
    }

    /// <summary>
    /// Handles a heartbeat reply. If sent entries stay unacknowledged for several heartbeats, a broken connection has lost them, so the
    /// leader probes again.
    /// </summary>
    public void OnHeartbeatReply()
    {
        // Duplicate replies make InFlight too low, so also check for unacknowledged entries.
        var isWaiting = State != ProgressState.Snapshot && (InFlight > 0 || Match + 1 < Next);
        _heartbeatsWithoutProgress = isWaiting && Match == _matchAtHeartbeat ? _heartbeatsWithoutProgress + 1 : 0;
        _matchAtHeartbeat = Match;
        if (_heartbeatsWithoutProgress >= HeartbeatsUntilLost)
        {
            _heartbeatsWithoutProgress = 0;
            ProbeAgain();
        }
    }

    /// <summary>Resets the progress of a follower that has lost its disk.</summary>
    public void Forget()
    {
        IsPassive = true;
        Match = 0;
        ProbeAgain();
    }

    /// <summary>Discards the acknowledgements and probes with the given entry, unless that is being done already.</summary>
    public void ProbeWith(long index)
    {
        if (State != ProgressState.Probe || Next != index)
        {
            (State, InFlight, Match, Next) = (ProgressState.Probe, 0, 0, index);
        }
    }

    public void AwaitSnapshot(long index)
    {
        State = ProgressState.Snapshot;
        IsRestoring = true;
        Next = index + 1;
        InFlight = 0;
    }

    /// <summary>Returns to probing for the end of the follower's log.</summary>
    public void ProbeAgain()
    {
        State = ProgressState.Probe;
        InFlight = 0;
        Next = Match + 1;
    }
}
