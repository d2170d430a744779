using Coterie.Model.Ids;
using Coterie.Model.Schema;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// A group's rows on this node, as its log makes them: committed entries on their way into the tables, in the order of the log, and how far they have come.
/// Guarded by the member's lock.
/// </summary>
internal sealed class GroupStateMachine(MemberContext member, GroupRequests requests, in StoredGroup stored, Action<EntriesWrite, WriteResult> written)
{
    private readonly Queue<EntriesWrite> _writes = [];

    /// <summary>What may be swept out of the rows.</summary>
    public SweepPermits SweepPermits { get; } = new(member, stored.Log.Applied, stored.AppliedStamp);

    /// <summary>Everything up to this index is in the tables, as far as they are here.</summary>
    public long Applied => SweepPermits.Index;

    /// <summary>The writer, or the disk, has no room for what comes next, or a table of it is not known here yet.</summary>
    public bool IsStuck => _writes.TryPeek(out var first) && (first.State == ApplyState.Waiting || first.HasMetFullDisk);

    public void Apply(List<RaftEntry> entries)
    {
        var write = new EntriesWrite(member.Parts.Tables, entries, IsOfOthers, Divide, written);
        _writes.Enqueue(write);
        Send(write);
    }

    /// <summary>Tries again what the writer had no room for, and what waited for the metadata.</summary>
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
        if (_writes.TryPeek(out var next) && next is { IsDivision: true, State: ApplyState.Waiting })
        {
            Send(next);
        }
    }

    /// <summary>Removes all rows, which are then fetched from a member that has applied everything that was given out here. False: the writer has no room, or a part of the ranges is just becoming another group's.</summary>
    public bool TryRemove(RowsRemoval removal)
    {
        if (_writes.Any(static write => write is { IsDivision: true, State: ApplyState.Sent }))
        {
            return false;
        }

        SweepPermits.Removing();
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

    /// <summary>All rows are here as of this position of the log, or later.</summary>
    /// <param name="position">Null: the log here goes on as it is.</param>
    /// <param name="stamp">The greatest of what they include.</param>
    public void Restored(LogPosition? position, long stamp)
    {
        member.Stamps.Seen(stamp);
        if (position is { } restored)
        {
            member.Core.Restored(restored);

            // The gap in the ids ends now. Noticed later, it would cover writes that come in between.
            member.WriteIds.Follow();
            SweepPermits.Restored(restored.Index);
            requests.Applied(Applied);
        }
    }

    /// <summary>
    /// On the writer loop. Another group has begun, and has the partition: what this one's log says of it is in the rows, or is not to come into them any more. It might be what was deleted later, without the deletion.
    /// </summary>
    private bool IsOfOthers(TableSchema table, Token token) => !member.Parts.GroupTables.IsOf(member.Store.Group, table, token)
        && member.Parts.GroupTables.PartWith(member.Store.Group, table, token) is { } part && (part.Seats.HasBegun || new GroupStore(part.Id).Exists(member.Parts.Engine));

    /// <summary>
    /// On the writer loop: in one with all that came before, so that a part begins with exactly that. Once: a restart applies entries again. One that has begun elsewhere is not begun here: its rows may be missing, and are fetched.
    /// Who has lost its disk applies all that was committed before it counts again in this group: so a part that begins while it counts has never been here before.
    /// </summary>
    private void Divide(StorageBatch batch, Epoch epoch, long stamp)
    {
        foreach (var part in member.Parts.GroupTables.PartsToCome(member.Store.Group).Where(part => part.Seats.Parent?.Since <= epoch && part.Seats.IsFounder(part.Seats.SeatOf(member.Parts.Self))))
        {
            var store = new GroupStore(part.Id);
            if (!store.Exists(member.Parts.Engine))
            {
                store.Begin(batch, stamp, member.Core.IsPassive ? null : member.Parts.LastLoss);
            }
        }
    }

    /// <summary>Only what is in the tables together with all before it counts.</summary>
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

    /// <summary>Where a part of the ranges becomes another group's, all that came before must be in the tables: what waits for room, or is being fetched, would be missing there for ever.</summary>
    private void Send(EntriesWrite write)
    {
        var mayGo = !write.IsDivision || (!member.NeedsRows && _writes.TryPeek(out var first) && ReferenceEquals(first, write));
        write.State = mayGo && write.KnowsTables() && member.Parts.Writer.TryEnqueue(write) ? ApplyState.Sent : ApplyState.Waiting;
    }
}
