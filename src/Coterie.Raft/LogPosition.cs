namespace Coterie.Raft;

/// <summary>
/// A log entry's index, from 1, and the term of the leader that wrote it. Two logs that contain the same position are identical up to it
/// (log matching, Raft §5.3). (0, 0) is before the first entry.
/// </summary>
public readonly record struct LogPosition(long Index, long Term)
{
    /// <summary>
    /// Whether a log that ends at this position is at least as up to date as one that ends at the other (Raft §5.4.1): compares terms, then
    /// indexes.
    /// </summary>
    public bool IsUpToDateWith(LogPosition other) => Term > other.Term || (Term == other.Term && Index >= other.Index);

    public override string ToString() => $"{Index}@{Term}";
}
