using Coterie.Cluster.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Replica.Deletes;
using Coterie.Replica.Local;
using Coterie.Replica.Paxos;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Recovery;

namespace Coterie.Node.Runtime;

/// <summary>
/// Loads the node's identity, and records what it has lost: its latest unsynced writes, its whole store, or everything since the copy that
/// an accepted old store is. A loss is made durable before anything can rely on the lost data.
/// See docs/decisions/0007-complete-or-incomplete.md.
/// </summary>
internal sealed class StoreLossRecovery(NodeContext node)
{
    private bool _mayHaveLostWrites;

    private long Now => node.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private bool AcceptsOldStore => node.Store.IsPutBack || (node.Options.AcceptsOldDisk && node.Store.History.FoundOldBy is not null);

    private EngineMetadataStore Votes => new(node.Engine, node.Writer, (level, _) => node.Engine.RaiseFormatAsync(level).AsTask());

    /// <summary>Records this start. Returns the stored node id, or generates and stores a new one.</summary>
    /// <exception cref="IOException">The new id could not be made durable.</exception>
    public async Task<NodeId> IdentityAsync()
    {
        node.Timeline.Load();
        if (node.State.NodeId() is { } known)
        {
            _mayHaveLostWrites = node.Parts.MayHaveLostWrites;
            await node.Store.StartAsync(node.Parts.Ids, isNew: false);
            if (AcceptsOldStore)
            {
                // The metadata service reads this when it is created, which is before the other losses can be recorded.
                await MetadataService.MarkVotesOutdatedAsync(Votes);
            }

            return known;
        }

        var chosen = new NodeId(node.Parts.Ids.NextGuid());
        await node.Store.StartAsync(node.Parts.Ids, isNew: true);
        await node.State.SetNodeIdAsync(chosen);
        return chosen;
    }

    /// <summary>Records this start's losses, and arranges that they do not affect the tables that are created later.</summary>
    public async Task RecordLossesAsync(ClusterRuntime cluster, Horizons deletes)
    {
        await RecordLostWritesAsync(cluster, deletes);
        cluster.Metadata.VotesRecovered += deletes.SpareNewTables;
        if (cluster.Metadata.HasRecoveredVotes)
        {
            deletes.SpareNewTables();
        }
    }

    /// <summary>
    /// After a machine crash with unsynced writes, or if an old store is taken into service, durably records the loss before any request
    /// can read the data.
    /// </summary>
    private async Task RecordLostWritesAsync(ClusterRuntime cluster, Horizons deletes)
    {
        var (acceptsOldStore, isPutBack) = (AcceptsOldStore, node.Store.IsPutBack && !node.Options.AcceptsOldDisk);
        if (!_mayHaveLostWrites && !acceptsOldStore)
        {
            return;
        }

        var paxos = new PaxosAmnesia(node.Engine, node.Writer, deletes.LastLoss);
        if (isPutBack)
        {
            var raft = new GroupTables(cluster.Metadata, cluster.Maps);
            await ReturnedStore.PrepareAsync(node.Store, deletes, raft, node.Engine, node.Writer, Now);
        }
        else
        {
            await deletes.RecordDataLossAsync(Now);
        }

        // Each loss counts as one of Paxos state too. But that state is synced in every mode, so a crash has lost none of it.
        if (!paxos.IsLost && !acceptsOldStore)
        {
            await paxos.MarkRecoveredAsync(deletes.LastLoss);
        }

        _mayHaveLostWrites = false;
        if (isPutBack)
        {
            await node.Store.AcceptAsync();
            node.Log.StorePutBack();
        }
        else if (acceptsOldStore)
        {
            await node.Store.AcceptAsync();
            node.Log.OldStoreAccepted();
        }
        else if (node.Options.Joins || node.Options.InitialNodes.Length + node.Options.FurtherNodes.Length > 1)
        {
            node.Log.WritesLost();
        }
        else
        {
            node.Log.WritesLostAlone();
        }
    }

    /// <summary>
    /// Adopts the id by which the cluster knows this node after its store was lost. The loss of its votes and writes is made durable first,
    /// so the node never has that id without knowing of the loss.
    /// </summary>
    public async Task AdoptIdentityAsync(LostIdentityException lost)
    {
        node.Log.StoreLost(lost.Member);
        await MetadataService.ForgetAsync(Votes);
        await Horizons.RecordStoreLossAsync(node.Engine, node.Writer, Now, lost.Level);
        if (lost.Level >= RangeLoss.Since)
        {
            await node.Store.StandIn.BeginAsync();
        }

        // The log begins before the cluster's rollbacks. Without their record, the store would seem to miss them while it catches up.
        if (lost.Timeline is { } adopted && adopted != default)
        {
            await node.Timeline.SetAsync(adopted);
        }

        await node.State.SetNodeIdAsync(lost.Member);
    }
}
