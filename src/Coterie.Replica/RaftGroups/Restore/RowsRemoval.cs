using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>
/// The rows of a group go from this node, in one with what is kept of it from then on. Which rows those are is looked up on the writer loop: what was enqueued before went by the same metadata, or by earlier ones.
/// </summary>
/// <param name="mark">Says what is kept. False: there is nothing to do any more.</param>
internal sealed class RowsRemoval(GroupParts parts, GroupStore store, Func<StorageBatch, bool> mark) : AwaitedWrite
{
    public override int Bytes => 1024;

    public override bool MayUseReserve => true;

    /// <summary>What has gone, once this is durable. Null: nothing, since a part of the ranges has begun for itself here, and this node has not heard that it has elsewhere.</summary>
    public GroupScope? Removed { get; private set; }

    /// <summary>The rows are to be fetched, and that is kept: a crash in the middle begins anew.</summary>
    public static RowsRemoval ToFetch(GroupParts parts, GroupStore store) => new(parts, store, batch =>
    {
        store.BeginFetch(batch);
        return true;
    });

    /// <summary>The node gets a seat: whatever it had of the group, from another one or by chance, goes.</summary>
    /// <param name="isSeated">It has the seat by now.</param>
    /// <param name="needsRows">They are fetched whatever the log says.</param>
    public static RowsRemoval ToTakeSeat(GroupParts parts, GroupStore store, int seat, Func<bool> isSeated, bool needsRows) => new(parts, store, batch =>
    {
        if (isSeated())
        {
            return false;
        }

        store.TakeSeat(batch, seat);
        if (needsRows)
        {
            store.BeginFetch(batch);
        }

        return true;
    });

    /// <summary>The node has left the group.</summary>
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
