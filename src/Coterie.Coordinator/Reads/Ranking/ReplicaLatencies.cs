using System.Collections.Concurrent;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;

namespace Coterie.Coordinator.Reads.Ranking;

/// <summary>
/// Ranks replicas for reads by recent latency. The local replica comes first unless it is much slower, since it needs no network. Ties keep
/// the placement order. Replicas in other racks come next, because traffic between zones costs money, and sick peers come last.
/// </summary>
internal sealed class ReplicaLatencies(NodeId local, IMetadataView metadata, ILiveness liveness, TimeProvider time)
{
    /// <summary>How many times slower than another replica the local one may be and still rank first.</summary>
    private const double LocalAdvantage = 8;

    /// <summary>By how many microseconds a replica in another rack must be faster to rank before one in this rack.</summary>
    private const double OtherRackPenalty = 5_000;

    /// <summary>More than any latency, in microseconds.</summary>
    private const double SickPenalty = 1e12;

    private readonly ConcurrentDictionary<NodeId, PeerLatency> _peers = new();

    public PeerLatency Of(NodeId node) =>
        _peers.TryGetValue(node, out var peer) ? peer : _peers.GetOrAdd(node, static _ => new PeerLatency());

    /// <summary>Writes the live replicas' slots into <paramref name="ranked"/>, best first, and returns their number.</summary>
    public int Rank(ReplicaSet replicas, ReadOnlySpan<bool> alive, Span<int> ranked)
    {
        Span<double> scores = stackalloc double[alive.Length];
        var now = time.GetTimestamp();
        var count = 0;
        for (var slot = 0; slot < alive.Length; slot++)
        {
            if (alive[slot])
            {
                scores[slot] = Score(replicas.Nodes[slot], now);
                Insert(slot, scores, ranked, count++);
            }
        }

        return count;
    }

    private static void Insert(int slot, ReadOnlySpan<double> scores, Span<int> ranked, int count)
    {
        var place = count;
        while (place > 0 && scores[ranked[place - 1]] > scores[slot])
        {
            ranked[place] = ranked[place - 1];
            place--;
        }

        ranked[place] = slot;
    }

    private bool IsInOtherRack(NodeId node, PeerLatency peer)
    {
        var nodes = metadata.Current.Nodes;
        if (peer.Place is not { } place || !ReferenceEquals(place.Members, nodes))
        {
            var (own, other) = (nodes.GetValueOrDefault(local), nodes.GetValueOrDefault(node));
            peer.Place = place = new PeerPlace(nodes, (own?.Datacenter, own?.Rack) != (other?.Datacenter, other?.Rack));
        }

        return place.IsInOtherRack;
    }

    private double Score(NodeId node, long now)
    {
        var peer = Of(node);
        var score = peer.Score(time, now) + (IsInOtherRack(node, peer) ? OtherRackPenalty : 0);

        // Subtracting 1 makes the local replica rank first when there are no samples yet.
        return node == local ? (score / LocalAdvantage) - 1 : liveness.IsHealthy(node) ? score : score + SickPenalty;
    }
}
