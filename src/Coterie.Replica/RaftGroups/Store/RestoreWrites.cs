using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Raft;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Store;

/// <summary>An awaited write for one step of a restore or a sweep.</summary>
internal sealed class RestoreWrite(int bytes, Action<StorageBatch> append) : AwaitedWrite
{
    public override int Bytes => bytes;

    /// <param name="entries">Validated rows, encoded as an entry list.</param>
    /// <param name="oldest">No tombstone in the rows was created before this time.</param>
    /// <param name="isWanted">Checked on the writer loop. If it returns false, nothing is written.</param>
    public static RestoreWrite Rows(byte[] entries, long oldest, Func<bool> isWanted) => new(entries.Length, batch =>
    {
        if (!isWanted())
        {
            return;
        }

        batch.NoteCreated(oldest);
        var reader = new ByteReader(entries);
        while (EntryList.TryRead(ref reader, out var key, out var row))
        {
            batch.MergeSettled(StorageArea.Data, key, row);
        }
    });

    /// <summary>Records that all rows have been fetched.</summary>
    public static RestoreWrite End(GroupStore store, LogPosition? restart, Membership? membership, bool keepsEntries, long stamp) =>
        new(64, batch => store.EndFetch(batch, restart, membership, keepsEntries, stamp));

    /// <summary>Records that the member counts toward quorums again.</summary>
    public static RestoreWrite EndPassive(GroupStore store, HardState state, long lastLoss) => new(64, batch => store.EndPassive(batch, state, lastLoss));

    /// <summary>Records the applied index, so that a restart does not apply those entries again.</summary>
    /// <param name="holds">Checked on the writer loop. If it returns false, nothing is written, since the log may be gone.</param>
    public static RestoreWrite Mark(GroupStore store, SweepPermit permit, Func<bool> holds) => new(64, batch =>
    {
        if (holds())
        {
            store.MarkApplied(batch, permit.Index, permit.Stamp);
        }
    });

    public override void AppendTo(StorageBatch batch) => append(batch);
}
