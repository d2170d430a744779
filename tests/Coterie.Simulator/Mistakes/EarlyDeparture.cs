using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a leaving node is removed once it has no ranges, whatever hints and batches it still holds.</summary>
public static class EarlyDeparture
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>From now on, has another member finish each leave.</summary>
    public static void Plant(SimulatedCluster cluster)
    {
        var by = cluster.Nodes.FirstOrDefault(static node => node is { IsServing: true, WasToldToLeave: false });
        foreach (var node in by?.LastMetadata.Ring.Departing ?? [])
        {
            SimulatedCluster.TryChange(by, new FinishLeaving(node));
        }

        cluster.Simulation.Network.After(Interval, () => Plant(cluster));
    }
}
