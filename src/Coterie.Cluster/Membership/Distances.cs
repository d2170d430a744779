using Coterie.Cluster.Health;
using Coterie.Cluster.Metadata.View;

namespace Coterie.Cluster.Membership;

/// <summary>
/// Adapts waits to the distance between nodes. A wait for other nodes is the time for their work, plus a number of measured round trips to
/// the farthest of them. Nodes that are not healthy do not count, so a bad link does not lengthen the waits.
/// </summary>
public readonly struct Distances(IMetadataView metadata, ILiveness liveness)
{
    private const int OverlapMax = 32;

    /// <summary>About how long a request takes within a data centre.</summary>
    private static readonly TimeSpan NearRequest = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// Returns the factor by which bulk work with the peer must raise its number of concurrent requests, to be
    /// as fast as within a data centre.
    /// </summary>
    public int Overlap(NodeId self, NodeId peer)
    {
        if (!metadata.Current.AreFarApart(self, peer))
        {
            return 1;
        }

        // The round trip is unknown if this node sends the peer no heartbeats, as in a large cluster.
        var trip = liveness.RoundTripTo(peer);
        return trip == TimeSpan.Zero ? OverlapMax : (int)Math.Clamp(trip / NearRequest, 1, OverlapMax);
    }

    /// <summary>Returns how long to wait for work in which any member may take part.</summary>
    public TimeSpan Wait(TimeSpan work, int trips) => Wait(work, trips, [.. metadata.Current.Nodes.Keys]);

    /// <summary>
    /// Returns how long to wait for work among the given nodes: the time of the work, plus the round trips to the farthest healthy node.
    /// </summary>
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
