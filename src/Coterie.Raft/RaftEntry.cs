namespace Coterie.Raft;

/// <summary>The type of a log entry. Part of the wire and disk formats: numbers are never reused.</summary>
public enum RaftEntryKind : byte
{
    /// <summary>A no-op. A new leader appends one so that it can commit entries of earlier terms (Raft §5.4.2, §8).</summary>
    Empty = 0,

    /// <summary>A command for the state machine.</summary>
    Command = 1,

    /// <summary>
    /// A membership change, in effect as soon as a member has appended it (Ongaro's thesis §4.1). The payload is a
    /// <see cref="Raft.Membership"/>.
    /// </summary>
    Membership = 2,
}

/// <summary>An immutable log entry. Until it is committed, an entry of a higher term may replace it.</summary>
/// <param name="Payload">Bytes that Raft does not interpret.</param>
public sealed record RaftEntry(LogPosition Position, RaftEntryKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The approximate size of an entry without its payload, in memory and on the wire.</summary>
    private const int OverheadBytes = 32;

    public long Index => Position.Index;

    public long Term => Position.Term;

    /// <summary>The approximate size of the entry, used to limit batches and logs.</summary>
    public int Bytes => Payload.Length + OverheadBytes;
}
