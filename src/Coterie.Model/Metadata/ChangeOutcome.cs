namespace Coterie.Model.Metadata;

/// <summary>Why a metadata change was refused. The "exists" cases map to the AlreadyExists error code of drivers.</summary>
public enum ChangeRefusal : byte
{
    None = 0,
    KeyspaceExists,
    TableExists,
    KeyspaceUnknown,
    TableUnknown,
    LimitReached,
    Invalid,
}

/// <summary>The result of applying a metadata change. A refused change still advances the epoch, since its entry was decided, but changes nothing else. The
/// same holds for a no-op, such as IF NOT EXISTS on an existing table. In both cases <see cref="Changed"/> is false.</summary>
public sealed record ChangeOutcome(ClusterMetadata Metadata, bool Changed, ChangeRefusal Refusal, string Message)
{
    internal static ChangeOutcome Done(ClusterMetadata metadata) => new(metadata, true, ChangeRefusal.None, "");

    internal static ChangeOutcome NothingToDo(ClusterMetadata metadata) => new(metadata, false, ChangeRefusal.None, "");

    internal static ChangeOutcome Refused(ClusterMetadata metadata, ChangeRefusal why, string message) => new(metadata, false, why, message);

    internal static ChangeOutcome Refused(ClusterMetadata metadata, string message) => Refused(metadata, ChangeRefusal.Invalid, message);

    internal static ChangeOutcome NoStorageIds(ClusterMetadata metadata) =>
        Refused(metadata, ChangeRefusal.LimitReached, "All storage ids have been given out");
}
