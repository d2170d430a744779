using System.Collections.Concurrent;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;

namespace Coterie.Coordinator.Reads.Ranking;

/// <summary>
/// Ranks replicas for reads by recent latency. The local replica comes first unless it is much slower, since it needs no network. Ties keep
/// the placement order. Sick peers come last, however fast they read.
/// </summary>
internal sealed class ReplicaLatencies(NodeId local, ILiveness liveness, TimeProvider time)
{
    /// <summary>How many times slower than another replica the local one may be and still rank first.</summary>
    private const double LocalAdvantage = 8;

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

    private double Score(NodeId node, long now)
    {
        var score = Of(node).Score(time, now);

        // Subtracting 1 makes the local replica rank first when there are no samples yet.
        return node == local ? (score / LocalAdvantage) - 1 : liveness.IsHealthy(node) ? score : score + SickPenalty;
    }
}
