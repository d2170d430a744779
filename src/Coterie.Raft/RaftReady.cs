namespace Coterie.Raft;

/// <summary>
/// The work that a member's owner must do, like etcd's <c>Ready</c>. Messages in <see cref="Send"/> go out in parallel with the write;
/// those in <see cref="SendAfterWrite"/> depend on the write, and go out when it is durable.
/// </summary>
public sealed class RaftReady
{
    /// <summary>The next disk write, or null. No other write is issued until the owner reports this one durable.</summary>
    public RaftWrite? Write { get; internal set; }

    public List<RaftMessage> Send { get; } = [];

    public List<RaftMessage> SendAfterWrite { get; } = [];

    /// <summary>Committed entries to apply, in order. Each entry is returned once.</summary>
    public List<RaftEntry> Committed { get; } = [];

    /// <summary>Confirmed reads, to be answered as soon as their index has been applied.</summary>
    public List<ConfirmedRead> Reads { get; } = [];

    /// <summary>The ids of reads that will never be confirmed, because this member has lost its leadership.</summary>
    public List<long> RefusedReads { get; } = [];

    public RaftFetch? Fetch { get; internal set; }

    /// <summary>Resets this object for reuse. Every <see cref="RaftCore.TryGetReady"/> calls it first.</summary>
    internal void Clear()
    {
        Write = null;
        Fetch = null;
        Send.Clear();
        SendAfterWrite.Clear();
        Committed.Clear();
        Reads.Clear();
        RefusedReads.Clear();
    }

    public bool IsEmpty => Write is null && Fetch is null && Send.Count == 0 && SendAfterWrite.Count == 0 && Committed.Count == 0 && Reads.Count == 0 && RefusedReads.Count == 0;
}

/// <summary>Tells the owner to fetch a snapshot from the leader and then call <see cref="RaftCore.Restored"/>.</summary>
/// <param name="Position">The snapshot must be at or after this position.</param>
/// <param name="Membership">The membership at the position. The log on disk must be reset to start from this position and membership.</param>
public readonly record struct RaftFetch(int From, LogPosition Position, Membership Membership);

/// <summary>One atomic disk write of Raft state and log entries.</summary>
/// <param name="HardState">The new term and vote; null if unchanged.</param>
/// <param name="Entries">Entries in order, possibly none. They replace everything on disk from their first index on.</param>
public sealed record RaftWrite(HardState? HardState, IReadOnlyList<RaftEntry> Entries)
{
    public LogPosition? Last => Entries.Count == 0 ? null : Entries[^1].Position;
}
