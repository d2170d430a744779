using Coterie.Raft;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Store;

/// <summary>A synced write of a Raft member's term, vote and log entries. A member has at most one in flight.</summary>
internal sealed class LogWrite(GroupStore store, RaftWrite write, IReadOnlyList<RaftMessage> sendAfterwards, Action<LogWrite, WriteResult> written) : IPendingWrite
{
    /// <summary>Messages that may be sent only when this write is durable.</summary>
    public IReadOnlyList<RaftMessage> SendAfterwards => sendAfterwards;

    public int Bytes => 64 + write.Entries.Sum(static entry => entry.Bytes);

    public void AppendTo(StorageBatch batch)
    {
        batch.RequireSync();
        store.Append(batch, write);
    }

    public void Completed(WriteResult result) => written(this, result);
}

/// <summary>Compacts the Raft log on disk by deleting its oldest entries. If this write fails, the next one covers it.</summary>
/// <param name="applied">The applied index and timestamp, which cover all dropped entries.</param>
internal sealed class LogShortening(GroupStore store, LogPosition before, Membership membership, long stamp, SweepPermit applied)
    : AwaitedWrite
{
    public override int Bytes => 64;

    /// <summary>Compacts the log if it is too large. A small log is kept, so that a member can catch up after an absence.</summary>
    /// <param name="limit">The last entry that may be dropped.</param>
    public static void IfLong(RaftLog log, long limit, SweepPermit applied, long stamp, GroupStore store, GroupParts parts)
    {
        var index = Math.Min(Math.Min(limit, applied.Index), log.Before.Index + ((log.LastIndex - log.Before.Index) / 2));
        if (log.Bytes > parts.Options.LogBytesMax && index > log.Before.Index)
        {
            TryBegin(log, index, applied, stamp, store, parts);
        }
    }

    /// <summary>Drops the entries up to the index, and returns the queued write. Null if that is not possible now.</summary>
    public static LogShortening? TryBegin(RaftLog log, long index, SweepPermit applied, long stamp, GroupStore store, GroupParts parts)
    {
        // Do not compact while applied entries are not yet in the log on disk, or while a split is pending: lagging members need its entry.
        if (index > applied.Index || applied.Index > log.Stable || parts.GroupTables.DividedSince(store.Group) is not null)
        {
            return null;
        }

        log.DropUpTo(index);
        var write = new LogShortening(store, log.Before, log.MembershipAt(log.Before.Index), stamp, applied);
        return parts.Writer.TryEnqueue(write) ? write : null;
    }

    public override void AppendTo(StorageBatch batch)
    {
        // The sync also makes the dropped entries' writes to the tables durable.
        batch.RequireSync();
        store.Shorten(batch, before, membership, stamp);
        store.MarkApplied(batch, applied.Index, applied.Stamp);
    }
}
