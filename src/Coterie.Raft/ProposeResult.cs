namespace Coterie.Raft;

/// <summary>Whether a proposed command was appended to the log.</summary>
public enum ProposeResult : byte
{
    Appended,
    NotLeader,

    /// <summary>Not appended: too many bytes are uncommitted, or a leadership transfer is in progress.</summary>
    Busy,
}
