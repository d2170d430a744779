using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Schema;
using Coterie.Raft;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Store;

internal enum ApplyState : byte
{
    /// <summary>The write must be queued again, because the writer's queue or the disk was full, or a table was not known yet.</summary>
    Waiting,
    Sent,
    Done,
}

/// <summary>A write that applies committed Raft entries to the tables.</summary>
/// <param name="belongsToOtherGroup">Whether a partition has passed to another group, so that this log's writes to it must be skipped.</param>
/// <param name="divide">Creates the groups that split off from this one as of an epoch, with timestamps above the given one.</param>
internal sealed class EntriesWrite(
    LiveTables tables, IReadOnlyList<RaftEntry> entries, Func<TableSchema, Token, bool> belongsToOtherGroup,
    Action<StorageBatch, Epoch, long> divide, Action<EntriesWrite, WriteResult> written) : IPendingWrite
{
    private bool _isFetched;

    public long LastIndex => entries[^1].Index;

    /// <summary>The highest timestamp of the commands; 0 if there are none.</summary>
    public long Stamp { get; } = entries.Where(static entry => entry.Kind == RaftEntryKind.Command).Select(static entry => GroupCommand.StampOf(entry.Payload.Span)).DefaultIfEmpty().Max();

    /// <summary>True if the entries include a split, which gives part of the group's ranges to other groups.</summary>
    public bool IsDivision { get; } = entries.Any(static entry => entry.Kind == RaftEntryKind.Command && GroupCommand.DivisionOf(entry.Payload.Span) is not null);

    public ApplyState State { get; set; }

    /// <summary>Skips these entries' writes, because the rows are being fetched from a member that has already applied the entries. Applying them later could
    /// resurrect data that the other member has deleted and swept. A group split is still applied, once the rows have arrived.</summary>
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

    /// <summary>True if the last attempt found the disk full. Stays set during the retry.</summary>
    public bool HasMetFullDisk { get; private set; }

    public int Bytes { get; } = entries.Sum(static entry => entry.Bytes);

    /// <summary>
    /// Whether every table written to is known here, or known to be dropped. Otherwise the write must wait: leader-based tables have no
    /// anti-entropy, so a skipped write would be missing forever.
    /// </summary>
    public bool KnowsTables()
    {
        foreach (var entry in entries)
        {
            if (entry.Kind == RaftEntryKind.Command && GroupCommand.IsWrite(entry.Payload.Span)
                && new MutationReader(GroupCommand.MutationOf(entry.Payload.Span)) is var mutation
                && (tables.IsNotYetKnown(mutation.Table) || tables.IsNotYetKnown(mutation.Mark.GetValueOrDefault().Feed)))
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

            // A write to a dropped table is discarded.
            var mutation = new MutationReader(GroupCommand.MutationOf(entry.Payload.Span));
            if (!_isFetched && tables.Find(mutation.Table) is { } table && !belongsToOtherGroup(table, mutation.Token))
            {
                MutationBatch.Add(batch, mutation, key);
            }
        }
    }

    public void Completed(WriteResult result) => written(this, result);
}
