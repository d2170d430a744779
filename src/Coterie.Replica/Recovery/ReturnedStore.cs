using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Metadata.Losses;
using Coterie.Replica.Deletes;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Replica.Ranges;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Recovery;

/// <summary>
/// Takes a store that was put back into service, before the replica starts. It keeps the ranges of which all copies were lost, since those
/// have not changed meanwhile. It is an old store for all others, so they are emptied and refilled.
/// </summary>
/// <param name="mended">The records of the lost ranges whose rows the store has.</param>
public sealed class ReturnedStore(
    NodeId self, List<RangeLoss> mended, Horizons horizons, GroupTables raft, IStorageEngine engine, IStorageWriter writer)
{
    /// <summary>Records a loss of writes, and empties the other ranges. If it is interrupted, it can run again.</summary>
    /// <exception cref="IOException">A change could not be made durable.</exception>
    public async Task PrepareAsync(long incarnation)
    {
        var groups = raft.Groups().Where(group => group.Roster.Has(self)).DistinctBy(static group => group.Id).ToList();
        var kept = groups.FindAll(group => raft.TablesOf(group.Id).Exists(table => IsMended(table, group)));

        // The store that took this one's place has never voted in a lost group, so a member that counted there has forgotten nothing.
        var active = kept.FindAll(group => !new GroupStore(group.Id).Load(engine, group.Roster.Founders, horizons.LastLoss).IsPassive);
        await horizons.RecordDataLossAsync(incarnation);

        var emptied = horizons.Index.Members().FindAll(entry => entry.IsOpen && !IsMended(entry.Table, entry.Group));
        await horizons.RecordEmptiedAsync(emptied);
        foreach (var entry in emptied)
        {
            await EmptyAsync(entry);
        }

        foreach (var group in groups.Except(kept))
        {
            await EmptyAsync(group);
        }

        await WriteAsync(batch => active.ForEach(group => new GroupStore(group.Id).KeepActive(batch, horizons.LastLoss)));
    }

    private bool IsMended(StorageId table, ReplicaGroup group) => mended.Exists(loss => loss.Covers(table, group.Present));

    private Task EmptyAsync(GroupEntry entry) => WriteAsync(batch =>
    {
        foreach (var span in entry.Group.Ranges)
        {
            RangeRemoval.Add(batch, KeyRange.OfTokens(entry.Table, span.Start, span.End));
        }
    });

    private Task EmptyAsync(ReplicaGroup group) => WriteAsync(batch =>
    {
        new GroupStore(group.Id).Forget(batch);
        raft.RangesOf(group.Id).ForEach(range => batch.DeleteRange(StorageArea.Data, range.Lower, range.Upper));
    });

    private async Task WriteAsync(Action<StorageBatch> append)
    {
        var write = new Change(append);
        if (!writer.TryEnqueue(write) || await write.Done != WriteResult.Durable)
        {
            throw new IOException("The store that was put back could not be prepared.");
        }
    }

    private sealed class Change(Action<StorageBatch> append) : AwaitedWrite
    {
        public override int Bytes => 1024;

        public override bool MayUseReserve => true;

        public override void AppendTo(StorageBatch batch) => append(batch);
    }
}
