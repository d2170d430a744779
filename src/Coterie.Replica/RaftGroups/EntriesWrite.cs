using Coterie.Model.Ids;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Schema;
using Coterie.Raft;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

internal enum ApplyState : byte
{
    /// <summary>The writer had no room, or the disk, or a table is not known yet: it is to be given to the writer again.</summary>
    Waiting,
    Sent,
    Done,
}

/// <summary>Committed entries on their way into the tables.</summary>
/// <param name="isOfOthers">Whether a partition is another group's, and what is written to it here is no more to be.</param>
/// <param name="divide">Begins the groups that have a part of this one's ranges as of an epoch, behind a stamp.</param>
internal sealed class EntriesWrite(LiveTables tables, IReadOnlyList<RaftEntry> entries, Func<TableSchema, Token, bool> isOfOthers, Action<StorageBatch, Epoch, long> divide, Action<EntriesWrite, WriteResult> written) : IPendingWrite
{
    private bool _isFetched;

    public long LastIndex => entries[^1].Index;

    /// <summary>The greatest of the commands'; 0: there is none.</summary>
    public long Stamp { get; } = entries.Where(static entry => entry.Kind == RaftEntryKind.Command).Select(static entry => GroupCommand.StampOf(entry.Payload.Span)).DefaultIfEmpty().Max();

    /// <summary>Others have a part of the group's ranges from here on.</summary>
    public bool IsDivision { get; } = entries.Any(static entry => entry.Kind == RaftEntryKind.Command && GroupCommand.DivisionOf(entry.Payload.Span) is not null);

    public ApplyState State { get; set; }

    /// <summary>
    /// The rows are fetched from a member that has applied these entries. They are not written any more: later they might bring back what was deleted and
    /// swept there. What a part of the ranges begins with is here when the rows are.
    /// </summary>
    public void TakeAsFetched()
    {
        _isFetched = true;
        State = State == ApplyState.Waiting && !IsDivision ? ApplyState.Done : State;
    }

    public void Ended(WriteResult result)
    {
        HasMetFullDisk = result == WriteResult.Full;
        State = result switch
        {
            WriteResult.Durable => ApplyState.Done,
            WriteResult.Full => _isFetched && !IsDivision ? ApplyState.Done : ApplyState.Waiting,
            _ => ApplyState.Sent,
        };
    }

    /// <summary>At its last attempt. Stays set while it is retried.</summary>
    public bool HasMetFullDisk { get; private set; }

    public int Bytes { get; } = entries.Sum(static entry => entry.Bytes);

    /// <summary>
    /// All tables that it writes to are known here, or known to be gone. Otherwise it must wait: nothing compares the replicas of a leader-based table, so what
    /// one of them passes over it lacks for ever.
    /// </summary>
    public bool KnowsTables()
    {
        foreach (var entry in entries)
        {
            if (entry.Kind == RaftEntryKind.Command && GroupCommand.IsWrite(entry.Payload.Span) && tables.IsToCome(new MutationReader(GroupCommand.MutationOf(entry.Payload.Span)).Table))
            {
                return false;
            }
        }

        return true;
    }

    public void AppendTo(StorageBatch batch)
    {
        var key = new PooledBuffer();
        foreach (var entry in entries)
        {
            if (entry.Kind != RaftEntryKind.Command)
            {
                continue;
            }

            if (GroupCommand.DivisionOf(entry.Payload.Span) is { } epoch)
            {
                divide(batch, epoch, GroupCommand.StampOf(entry.Payload.Span));
            }

            if (!GroupCommand.IsWrite(entry.Payload.Span))
            {
                continue;
            }

            // A write to a table that is no more dies with it.
            var mutation = new MutationReader(GroupCommand.MutationOf(entry.Payload.Span));
            if (!_isFetched && tables.Find(mutation.Table) is { } table && !isOfOthers(table, mutation.Token))
            {
                MutationBatch.Add(batch, mutation, key);
            }
        }
    }

    public void Completed(WriteResult result) => written(this, result);
}
