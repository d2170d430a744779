using Coterie.Replica.Deletes;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Replica.Stores;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Recovery;

/// <summary>
/// Takes a store that was put back into service, before the replica starts. It keeps all its rows, and recovers the writes of its
/// <see cref="StandIn"/> from the other replicas.
/// </summary>
public static class ReturnedStore
{
    /// <summary>Records the loss of the stand-in's writes. If it is interrupted, it can run again.</summary>
    /// <exception cref="IOException">A change could not be made durable.</exception>
    public static async Task PrepareAsync(
        OwnStore store, Horizons horizons, GroupTables raft, IStorageEngine engine, IStorageWriter writer, long incarnation)
    {
        // A stand-in does not vote in a group that is recorded as lost, so a member that counted there has forgotten nothing. A part that
        // was split off meanwhile has no stored state here, and must get none before its parent's log creates it.
        var active = raft.Groups().Where(group => group.Roster.Has(horizons.Self) && raft.IsRecordedAsLost(group))
            .Select(static group => (Store: new GroupStore(group.Id), group.Roster.Founders))
            .Where(group => group.Store.Exists(engine) && !group.Store.Load(engine, group.Founders, horizons.LastLoss).IsPassive)
            .Select(static group => group.Store)
            .ToList();
        await horizons.RecordDataLossAsync(incarnation);
        await horizons.RecordLostStandInAsync(store.Knew);
        var write = new KeepActive(active, horizons.LastLoss);
        if (!writer.TryEnqueue(write) || await write.Done != WriteResult.Durable)
        {
            throw new IOException("The store that was put back could not be prepared.");
        }
    }

    private sealed class KeepActive(List<GroupStore> groups, long lastLoss) : AwaitedWrite
    {
        public override int Bytes => 32 * groups.Count;

        public override bool MayUseReserve => true;

        public override void AppendTo(StorageBatch batch) => groups.ForEach(group => group.KeepActive(batch, lastLoss));
    }
}
