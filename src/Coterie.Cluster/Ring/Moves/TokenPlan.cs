using System.Collections.Immutable;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Ring.Moves;

/// <summary>
/// Computes token ownership after a cluster grows or shrinks, so that the nodes of a data centre have equal shares and little data moves.
/// Deterministic on every machine.
/// </summary>
/// <remarks>
/// <para>The goal: under SimpleStrategy and NetworkTopologyStrategy with a factor of 1 to 3, every node is within 5 % of its data centre's
/// mean. This is a search, not a guarantee. All of 500 random growth and shrink plans met it, with up to 24 nodes on one rack or three
/// equal racks, and up to 100 nodes on one rack. When a few nodes at a time join 30 or more on three racks, a node can be 10 % off, since
/// doing better would move more data. With unequal racks, nodes are compared within their rack. With several data centres, 16 tokens are
/// too few to balance both strategies, and a node can be 10 % off, rarely more.</para>
/// <para>When nodes join, existing nodes retain their tokens, except for a few that shift slightly to reach 5 %. At most 1.1 times the new
/// nodes' share moves. When nodes leave, their keys pass to the next nodes on the ring, so to restore the balance a few of the smallest
/// tokens are relocated and others shift. Balance has priority there: if half the nodes leave, 1.1 times their share moves; if one of fifty
/// does, two to four times.</para>
/// </remarks>
internal static class TokenPlan
{
    /// <summary>The imbalance at which rebalancing stops: 5 %, less a margin for rounding.</summary>
    private const double Near = 0.0495;

    /// <summary>Rebalancing ignores shares within this distance of the mean.</summary>
    private const double Tolerance = 0.045;

    /// <summary>The most data that may move between existing nodes during a join, as a fraction of the new nodes' share.</summary>
    private const double MovedByJoining = 0.09;

    /// <summary>The maximum number of attempts to rearrange new nodes' tokens, in total for all new nodes.</summary>
    private const int Rearrangements = 24;

    /// <summary>The maximum number of arcs sampled per token. Fewer are sampled when many nodes join, because they balance each other.</summary>
    private const int TriesMax = 1024;

    /// <summary>Returns every member's tokens after the joins and leaves.</summary>
    /// <param name="members">All nodes. A joining node has no tokens yet.</param>
    /// <param name="leaving">The members that are leaving. They have no entry in the result.</param>
    public static ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> After(IReadOnlyCollection<NodeInfo> members, IReadOnlySet<NodeId> leaving)
    {
        var gone = members.Where(node => leaving.Contains(node.Id) && !node.Tokens.IsEmpty).OrderBy(node => node.Id).ToList();
        var nodes = members.Where(node => !leaving.Contains(node.Id)).OrderBy(node => node.Id).Select(node => Succeed(node, gone)).ToList();
        var ring = new RingDraft(nodes);

        var joining = PlaceNewDatacenters(ring, nodes);
        var tries = Math.Clamp(20_000 / Math.Max(1, joining.Count), TriesMax / 8, TriesMax);
        foreach (var node in joining)
        {
            ring.Admit(node);
            for (var count = 1; count <= Limits.TokensPerNode; count++)
            {
                ring.Put(ring.BestPlace(node, (double)count / Limits.TokensPerNode, tries), node);
            }
        }

        if (joining.Count > 0)
        {
            Arrange(ring, joining, tries);
        }

        if (gone.Count == 0)
        {
            Rebalance(ring, MovedByJoining * joining.Sum(ring.Owned));
        }
        else if (nodes.Count > 0)
        {
            // Shifting may make a relocation worthwhile that was not before.
            for (var round = 0; round < 8 && ring.Imbalance() > Near; round++)
            {
                Relocate(ring, nodes.Count);
                Rebalance(ring, 1);
            }
        }

        return Enumerable.Range(0, nodes.Count).ToImmutableSortedDictionary(node => nodes[node].Id, ring.TokensOf);
    }

    /// <summary>A joining node inherits the tokens of a leaving node in the same rack, so that nothing else moves.</summary>
    private static NodeInfo Succeed(NodeInfo node, List<NodeInfo> gone)
    {
        var predecessor = node.Tokens.IsEmpty ? gone.FindIndex(other => other.Datacenter == node.Datacenter && other.Rack == node.Rack) : -1;
        if (predecessor < 0)
        {
            return node;
        }

        var tokens = gone[predecessor].Tokens;
        gone.RemoveAt(predecessor);
        return node with { Tokens = tokens };
    }

    /// <summary>Gives each new data centre an even ring. Returns the other joining nodes, interleaved by rack.</summary>
    private static List<int> PlaceNewDatacenters(RingDraft ring, List<NodeInfo> nodes)
    {
        var joining = new List<int>();
        var even = TokenAllocation.Even(nodes);
        foreach (var datacenter in Enumerable.Range(0, nodes.Count).GroupBy(node => nodes[node].Datacenter))
        {
            if (datacenter.Any(node => !nodes[node].Tokens.IsEmpty))
            {
                joining.AddRange(datacenter.Where(node => nodes[node].Tokens.IsEmpty));
                continue;
            }

            foreach (var node in datacenter)
            {
                ring.Admit(node);
                foreach (var token in even[node].Tokens)
                {
                    ring.Put(token, node);
                }
            }
        }

        ring.Measure();
        return
        [
            .. joining.GroupBy(node => (nodes[node].Datacenter, nodes[node].Rack))
                .SelectMany(rack => rack.Index())
                .OrderBy(turn => turn.Index)
                .Select(turn => turn.Item),
        ];
    }

    /// <summary>
    /// Optimizes the new nodes' tokens, which are free to move because they have no data yet. Shifts all of them, then relocates some,
    /// first singly and then in larger groups, until the ring is balanced or the attempts run out.
    /// </summary>
    private static void Arrange(RingDraft ring, List<int> joining, int tries)
    {
        var best = (Imbalance: double.MaxValue, Tokens: ring.Save());
        for (var round = 0; ; round++)
        {
            ring.Measure();
            var slides = ring.Slides(onlyNew: true);
            for (var i = 0; i < 100; i++)
            {
                ring.Slide(slides, 0, 0, double.MaxValue);
            }

            var imbalance = ring.Imbalance();
            if (imbalance < best.Imbalance)
            {
                best = (imbalance, ring.Save());
            }

            if (imbalance <= Tolerance || round * Math.Min(3, joining.Count) >= Rearrangements)
            {
                ring.Restore(best.Tokens);
                return;
            }

            foreach (var node in joining.OrderByDescending(ring.Distance).Take(3).ToList())
            {
                foreach (var tokens in ring.TokensOf(node).Chunk(1 << (round % 4)))
                {
                    foreach (var token in tokens)
                    {
                        ring.Remove(token, node);
                    }

                    for (var left = tokens.Length - 1; left >= 0; left--)
                    {
                        ring.Put(ring.BestPlace(node, 1 - ((double)left / Limits.TokensPerNode), tries), node);
                    }
                }
            }
        }
    }

    /// <summary>Relocates the smallest token of each underloaded node into an overloaded part of the ring.</summary>
    private static void Relocate(RingDraft ring, int nodes)
    {
        var inVain = new HashSet<int>();
        while (inVain.Count < Math.Min(8, nodes) && ring.Imbalance() > Near)
        {
            var node = Enumerable.Range(0, nodes).Where(node => !inVain.Contains(node)).MaxBy(ring.Shortage);
            var before = ring.Unevenness();
            var old = ring.SmallestOf(node);
            ring.Remove(old, node);
            var token = ring.Put(ring.BestPlace(node, 1, TriesMax), node);
            if (ring.Unevenness() < 0.99 * before)
            {
                inVain.Clear();
            }
            else
            {
                ring.Remove(token, node);
                ring.Put(old, node);
                inVain.Add(node);
            }
        }
    }

    /// <summary>Shifts any node's tokens, highest gain first, until shares are near the mean or the given fraction of the ring has moved.</summary>
    private static void Rebalance(RingDraft ring, double limit)
    {
        if (limit <= 0)
        {
            return;
        }

        ring.Measure();
        var slides = ring.Slides(onlyNew: false);
        var worth = 0.5;
        for (var i = 0; i < 300 && limit > 0 && ring.Imbalance() > Near; i++)
        {
            limit -= ring.Slide(slides, Tolerance, worth, limit);
            worth *= 0.95;
        }
    }
}
