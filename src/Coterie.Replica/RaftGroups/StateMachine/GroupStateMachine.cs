using Coterie.Model.Schema;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>
/// A Raft group's state machine on this node: applies committed entries to the tables in log order, and tracks the applied index. Guarded
/// by the member's lock.
/// </summary>
internal sealed class GroupStateMachine(MemberContext member, GroupRequests requests, in StoredGroup stored, Action<EntriesWrite, WriteResult> written)
{
    /// <summary>
    /// Invariant: the writes are in log order. They may end in any order, but leave only from the front, so a write that waits holds back
    /// the applied index.
    /// </summary>
    private readonly Queue<EntriesWrite> _writes = [];

    /// <summary>Tracks how far tombstones may be swept from the group's rows.</summary>
    public SweepPermits SweepPermits { get; } = new(member, stored.Log.Applied, stored.AppliedStamp);

    /// <summary>Takes the snapshots in which members are compared.</summary>
    public RoundSnapshots Snapshots { get; } = new(member);

    /// <summary>All entries up to this index are applied to the tables, apart from rows that are still being fetched.</summary>
    public long Applied => SweepPermits.Index;

    /// <summary>True if the next write is blocked: the writer's queue or the disk is full, or a table is not known yet.</summary>
    public bool IsStuck => _writes.TryPeek(out var first) && (first.State == ApplyState.Waiting || first.HasMetFullDisk);

    public void Apply(List<RaftEntry> entries)
    {
        var upToMark = Snapshots.FindMark(entries);
        if (upToMark < entries.Count)
        {
            Enqueue(entries[..upToMark]);
            Enqueue(entries[upToMark..]);
        }
        else
        {
            Enqueue(entries);
        }
    }

    /// <summary>Retries the writes that were waiting for room, for the metadata or for a snapshot.</summary>
    public void Resend()
    {
        foreach (var write in _writes)
        {
            if (write.State == ApplyState.Waiting)
            {
                Send(write);
            }
        }
    }

    public void Written(EntriesWrite write, WriteResult result)
    {
        write.Ended(result);
        CountApplied();
        if (Snapshots.TryTake(Applied))
        {
            Resend();
        }
        else if (_writes.TryPeek(out var next) && next is { IsDivision: true, State: ApplyState.Waiting, HasMetFullDisk: false })
        {
            // After a full disk, the next tick retries. Doing so here would keep the writer in an endless loop.
            Send(next);
        }
    }

    /// <summary>Queues the removal of all rows. They must then be fetched from a member that has applied every entry that this state machine has received.
    /// Returns false if the writer's queue is full or a group split is being written.</summary>
    public bool TryRemove(RowsRemoval removal)
    {
        if (_writes.Any(static write => write is { IsDivision: true, State: ApplyState.Sent }))
        {
            return false;
        }

        SweepPermits.Removing();
        Snapshots.End();
        if (!member.Parts.Writer.TryEnqueue(removal))
        {
            return false;
        }

        foreach (var write in _writes)
        {
            write.TakeAsFetched();
        }

        CountApplied();
        return true;
    }

    /// <summary>Reports that all rows have been fetched, as of this log position or later.</summary>
    /// <param name="position">The snapshot's position; null if the local log continues unchanged.</param>
    /// <param name="stamp">The highest timestamp that the rows include.</param>
    public void Restored(LogPosition? position, long stamp)
    {
        member.Stamps.Seen(stamp);
        if (position is { } restored)
        {
            member.Core.Restored(restored);

            // Let WriteIds notice the log restart now. Noticed later, the period of unknown write ids would also cover the writes in between.
            member.WriteIds.Follow();
            SweepPermits.Restored(restored.Index);
            requests.Applied(Applied);
        }
    }

    /// <summary>
    /// Whether the partition belongs to a split-off group that has started. This log's writes to it must then be skipped: they are applied
    /// already, or could resurrect data that was deleted later. Runs on the writer loop.
    /// </summary>
    private bool BelongsToOtherGroup(TableSchema table, Token token) => !member.Parts.GroupTables.Owns(member.Store.Group, table, token)
        && member.Parts.GroupTables.ChildWith(member.Store.Group, table, token) is { } part && (part.Roster.HasBegun || new GroupStore(part.Id).Exists(member.Parts.Engine));

    /// <summary>Creates the split-off groups on the writer loop, atomically with all earlier entries, so that they start from exactly that state. Skips a group
    /// that already exists here, since a restart replays entries. Also skips a group that has started on other nodes, whose rows are fetched instead. A new
    /// group starts passive only if this member is passive: a member that lost its disk applies all commits before it votes again, so a group that it creates
    /// later cannot have existed here before the loss.</summary>
    private void Divide(StorageBatch batch, Epoch epoch, long stamp)
    {
        foreach (var part in member.Parts.GroupTables.PendingChildren(member.Store.Group)
            .Where(part => part.Roster.Parent?.Since <= epoch && part.Roster.IsFounder(part.Roster.MemberIdOf(member.Parts.Self))))
        {
            var store = new GroupStore(part.Id);
            if (!store.Exists(member.Parts.Engine))
            {
                store.Begin(batch, stamp, member.Core.IsPassive ? null : member.Parts.LastLoss);
            }
        }
    }

    /// <summary>Advances the applied index over the leading writes that are done.</summary>
    private void CountApplied()
    {
        var any = false;
        while (_writes.TryPeek(out var first) && first.State == ApplyState.Done)
        {
            _writes.Dequeue();
            SweepPermits.Applied(first.LastIndex, first.Stamp);
            any = true;
        }

        if (any)
        {
            requests.Applied(Applied);
        }
    }

    private void Enqueue(List<RaftEntry> entries)
    {
        var write = new EntriesWrite(member.Parts.Tables, entries, BelongsToOtherGroup, Divide, written);
        _writes.Enqueue(write);
        Send(write);
    }

    /// <summary>Queues a write. A group split waits until all earlier entries and fetched rows are stored, or the new group would miss them.</summary>
    private void Send(EntriesWrite write)
    {
        var mayGo = !write.IsDivision || (!member.NeedsRows && _writes.TryPeek(out var first) && ReferenceEquals(first, write));
        mayGo &= !member.IsStopped && !Snapshots.HoldsBack(write.LastIndex);
        write.State = mayGo && write.KnowsTables() && member.Parts.Writer.TryEnqueue(write) ? ApplyState.Sent : ApplyState.Waiting;
    }
}
