using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Store;

/// <summary>
/// Deletes a Raft group's rows from this node, atomically with a change of its stored state. The ranges are looked up on the writer loop,
/// so that all writes queued earlier used the same or older metadata.
/// </summary>
/// <param name="mark">Writes the change of the stored state. Returns false if the removal is not needed any more.</param>
internal sealed class RowsRemoval(GroupParts parts, GroupStore store, Func<StorageBatch, bool> mark) : AwaitedWrite
{
    public override int Bytes => 1024;

    public override bool MayUseReserve => true;

    /// <summary>The removed ranges, valid once the write is durable. Null if nothing was removed, because the removal was no longer needed, or a split-off
    /// group has started on this node but not yet in the metadata.</summary>
    public GroupScope? Removed { get; private set; }

    /// <summary>Removes the rows before a fetch, and records the fetch, so that it restarts after a crash.</summary>
    public static RowsRemoval ToFetch(GroupParts parts, GroupStore store) => new(parts, store, batch =>
    {
        store.BeginFetch(batch);
        return true;
    });

    /// <summary>Records this node's new member id, and removes any data that it had for the group from before.</summary>
    /// <param name="hasJoined">Whether the node has taken the member id meanwhile.</param>
    /// <param name="needsRows">True to fetch the rows regardless of the log.</param>
    public static RowsRemoval ToJoin(GroupParts parts, GroupStore store, int memberId, Func<bool> hasJoined, bool needsRows) => new(parts, store, batch =>
    {
        if (hasJoined())
        {
            return false;
        }

        store.SetMemberId(batch, memberId);
        if (needsRows)
        {
            store.BeginFetch(batch);
        }

        return true;
    });

    /// <summary>Removes the rows and the log, so that the member recovers like one that has lost its store.</summary>
    public static RowsRemoval ToStartOver(GroupParts parts, GroupStore store) => new(parts, store, batch =>
    {
        store.DiscardLog(batch, parts.LastLoss);
        return true;
    });

    /// <summary>Removes the rows and state of a group that this node has left.</summary>
    public static RowsRemoval ToLeave(GroupParts parts, GroupStore store) => new(parts, store, batch =>
    {
        store.Forget(batch);
        return true;
    });

    public override void AppendTo(StorageBatch batch)
    {
        var scope = parts.GroupTables.ScopeOf(store.Group);
        if (!mark(batch) || scope.Groups.Skip(1).Any(part => new GroupStore(part).Exists(parts.Engine)))
        {
            return;
        }

        Removed = scope;
        foreach (var range in scope.Ranges)
        {
            batch.DeleteRange(StorageArea.Data, range.Lower, range.Upper);
        }
    }
}
