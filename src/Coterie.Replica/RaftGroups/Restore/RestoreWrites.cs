using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Raft;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>A step of a restore, or of a sweep, on its way to the disk, awaited.</summary>
internal sealed class RestoreWrite(int bytes, Action<StorageBatch> append) : AwaitedWrite
{
    public override int Bytes => bytes;

    /// <param name="entries">Valid.</param>
    /// <param name="oldest">No deletion in them was formed before.</param>
    /// <param name="isWanted">Asked on the writer loop; false: nothing is written.</param>
    public static RestoreWrite Rows(byte[] entries, long oldest, Func<bool> isWanted) => new(entries.Length, batch =>
    {
        if (!isWanted())
        {
            return;
        }

        batch.NoteFormed(oldest);
        var reader = new ByteReader(entries);
        while (EntryList.TryRead(ref reader, out var key, out var row))
        {
            batch.MergeSettled(StorageArea.Data, key, row);
        }
    });

    /// <summary>All rows are here.</summary>
    public static RestoreWrite End(GroupStore store, LogPosition? restart, Membership? membership, bool keepsEntries, long stamp) =>
        new(64, batch => store.EndFetch(batch, restart, membership, keepsEntries, stamp));

    /// <summary>The member counts again.</summary>
    public static RestoreWrite EndPassive(GroupStore store, HardState state, long lastLoss) => new(64, batch => store.EndPassive(batch, state, lastLoss));

    /// <summary>What is applied is not applied again.</summary>
    public static RestoreWrite Mark(GroupStore store, SweepPermit permit) => new(64, batch => store.MarkApplied(batch, permit.Index, permit.Stamp));

    public override void AppendTo(StorageBatch batch) => append(batch);
}
