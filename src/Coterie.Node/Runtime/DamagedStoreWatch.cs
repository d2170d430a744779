using Coterie.Cluster;
using Coterie.Model.Time;
using Coterie.Repair;
using Coterie.Replica.Damage;
using Coterie.Replica.Recovery;

namespace Coterie.Node.Runtime;

/// <summary>
/// Keeps a damaged store in service until the other replicas are complete and have its readable rows, and then stops the node, so that the
/// host sets the store aside. See docs/decisions/0008-damage-and-space.md.
/// </summary>
internal sealed class DamagedStoreWatch(NodeContext node, ClusterContext cluster, ReplicaRuntime replica) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Random _random = node.NextRandom();
    private volatile string? _obstacle;
    private string? _notCompared;

    /// <summary>Why the damaged store is not set aside, as a clause in which "it" is the node; null if no damage is known.</summary>
    public string? Obstacle => node.IsDamaged ? _obstacle ?? "it is comparing its rows with the other replicas" : null;

    protected override async Task RunAsync()
    {
        while (!node.IsDamaged)
        {
            await Task.Delay(node.Time.UntilNext(Interval), node.Time, Stopping);
        }

        var damage = node.Parts.Damage()!;
        node.Log.StoreDamaged(damage.Message);
        replica.Groups.WakeLeaders();
        while ((_obstacle = await HandOverAsync()) is not null)
        {
            // Two damaged nodes that reach the last step together both give way, and must not meet again.
            replica.Reports.IsWithdrawn = false;
            await Task.Delay(Interval * (1 + (4 * _random.NextDouble())), node.Time, Stopping);
        }

        node.Fail(new DamagedStoreException(damage));
    }

    private async Task<string?> HandOverAsync()
    {
        var ring = cluster.Metadata.Current.Ring;
        var (before, obstacle) = await SurveyAsync();
        if (obstacle is not null)
        {
            return obstacle;
        }

        // The comparisons can take long, so an obstacle of an earlier survey must not be shown meanwhile.
        _obstacle = _notCompared;
        if ((_notCompared = await RowHandover.RunAsync(replica.AntiEntropy.Repair!, cluster, Stopping)) is not null)
        {
            return _notCompared;
        }

        // This node withdraws its own report before it asks, so of two nodes at this step, at least one misses the other's.
        replica.Reports.IsWithdrawn = true;
        (var after, obstacle) = await SurveyAsync();
        var isSame = ring.Epoch == cluster.Metadata.Current.Ring.Epoch
            && after.All(one => before.GetValueOrDefault(one.Key)?.Incarnation == one.Value.Incarnation);
        return obstacle ?? (isSame ? null : "ranges have moved, or another node has lost writes, while it compared its rows");
    }

    private async Task<(SortedDictionary<NodeId, StoreReport> Reports, string? Obstacle)> SurveyAsync()
    {
        var committed = replica.Groups.Status().ToDictionary(static member => member.Group.Id, static member => member.Committed);
        var known = cluster.Metadata.Current;
        var reports = await StoreSurvey.AskAsync(cluster, known.Nodes.Keys.Except([cluster.Self, .. known.Ring.Gone]), isConfirmed: false);
        await cluster.CatchUpAsync();
        return (reports, DamagedStoreRule.Obstacle(cluster.Metadata.Current, cluster.Self, replica.Ranges.Held(), committed, reports));
    }
}
