using Coterie.Cluster.Health;
using Coterie.Cluster.Metadata;

namespace Coterie.Cluster.Membership;

/// <summary>
/// Adapts waits to the distance between nodes. A wait for other nodes is the time for their work, plus a number of measured round trips to
/// the farthest of them. Nodes that are not healthy do not count, so a bad link does not lengthen the waits.
/// </summary>
public readonly struct Distances(IMetadataView metadata, ILiveness liveness)
{
    /// <summary>The wait for work in which any member may take part.</summary>
    public TimeSpan Wait(TimeSpan work, int trips) => Wait(work, trips, [.. metadata.Current.Nodes.Keys]);

    /// <summary>The wait for work among the given nodes.</summary>
    public TimeSpan Wait(TimeSpan work, int trips, ReadOnlySpan<NodeId> nodes)
    {
        var farthest = TimeSpan.Zero;
        foreach (var node in nodes)
        {
            if (liveness.RoundTripTo(node) is var trip && trip > farthest && liveness.IsHealthy(node))
            {
                farthest = trip;
            }
        }

        return work + (trips * (farthest < RoundTrips.DistanceMax ? farthest : RoundTrips.DistanceMax));
    }
}
