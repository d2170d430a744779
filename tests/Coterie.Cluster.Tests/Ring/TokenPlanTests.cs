using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Ring.Moves;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using CsCheck;

namespace Coterie.Cluster.Tests.Ring;

public sealed class TokenPlanTests
{
    private static readonly ImmutableHashSet<NodeId> NoOne = [];

    [Theory]
    [InlineData(1, 3, 6, 3, 4, 5, 20, 10)]
    [InlineData(1, 1, 2, 3, 4, 5, 4, 3, 2, 1)]
    [InlineData(1, 30, 31, 32, 33, 32, 31, 30)]
    [InlineData(1, 100, 99)]
    [InlineData(3, 3, 6, 9, 12, 9, 6, 3)]
    [InlineData(3, 9, 30, 33, 15)]
    public void Ownership_stays_even_after_any_joins_and_leaves(int racks, params int[] sizes)
    {
        var nodes = Sized([], sizes[0], racks);
        foreach (var size in sizes.Skip(1))
        {
            var before = nodes;
            nodes = Sized(before, size, racks);

            AssertEven(nodes);
            if (size > before.Length)
            {
                AssertLittleMoved(before, nodes);
            }
        }
    }

    /// <param name="steps">The numbers of machines that gain their further nodes at the same time.</param>
    [Theory]
    [InlineData(6, 3)]
    [InlineData(6, 1, 1, 1)]
    [InlineData(3, 1, 1, 1, 1)]
    [InlineData(2, 5)]
    public void Ownership_is_even_once_all_machines_have_their_nodes(int nodesPerMachine, params int[] steps)
    {
        var nodes = Sized([], steps.Sum(), racks: 1);
        var firsts = new Queue<NodeInfo>(nodes);
        foreach (var step in steps)
        {
            var joining = Enumerable.Range(0, step).SelectMany(_ => Enumerable.Repeat(firsts.Dequeue(), nodesPerMachine - 1))
                .Select((first, i) => TestNodes.Node(nodes.Length + i + 1, rack: first.Rack) with { Machine = first.Id });
            List<NodeInfo> all = [.. nodes, .. joining];
            var tokens = TokenPlan.After(all, NoOne);
            nodes = [.. all.Select(node => node with { Tokens = tokens[node.Id] })];
        }

        AssertEven(nodes, new SimpleStrategy(3), 0.1);
    }

    [Fact]
    public void Random_growing_and_shrinking_keeps_the_ring_even() => Gen.Select(Gen.Int[1, 8].Array[2, 5], Gen.Bool).ForAll(
        (sizes, hasRacks) =>
        {
            var racks = hasRacks ? 3 : 1;
            ImmutableArray<NodeInfo> nodes = [];
            foreach (var size in sizes)
            {
                var before = nodes;
                nodes = Sized(before, size * racks, racks);
                AssertEven(nodes, 0.1);
                if (nodes.Length > before.Length && before.Length > 0)
                {
                    AssertLittleMoved(before, nodes);
                }
            }
        },
        iterations: 8);

    [Fact]
    public void A_new_cluster_gets_its_even_ring()
    {
        NodeInfo[] nodes = [TestNodes.Node(1), TestNodes.Node(2), TestNodes.Node(3, "dc2"), TestNodes.Node(4, "dc2")];

        Assert.Equal(TokenAllocation.Even(nodes).Select(node => node.Tokens), TokenPlan.After(nodes, NoOne).Values);
    }

    [Fact]
    public void Nothing_changes_if_no_one_joins_or_leaves()
    {
        NodeInfo[] nodes = [TestNodes.Node(1, tokens: [1, 2, 3]), TestNodes.Node(2, tokens: 7)];

        Assert.Equal(nodes.Select(node => node.Tokens), TokenPlan.After(nodes, NoOne).Values);
        Assert.Empty(TokenPlan.After([], NoOne));
        Assert.Empty(TokenPlan.After(nodes, nodes.Select(node => node.Id).ToHashSet()));
    }

    [Fact]
    public void A_node_that_joins_as_another_leaves_takes_its_tokens()
    {
        var nodes = TokenAllocation.Even([.. Enumerable.Range(1, 4).Select(i => TestNodes.Node(i))]);

        var after = TokenPlan.After([TestNodes.Node(5), .. nodes], new HashSet<NodeId> { nodes[1].Id });

        Assert.Equal([nodes[0].Id, nodes[2].Id, nodes[3].Id, TestNodes.Id(5)], after.Keys);
        Assert.Equal([nodes[0].Tokens, nodes[2].Tokens, nodes[3].Tokens, nodes[1].Tokens], after.Values);
    }

    [Theory]
    [InlineData("dc2", "r1")]
    [InlineData("dc1", "r2")]
    public void A_node_in_another_data_centre_or_rack_does_not_take_the_tokens_of_a_leaving_one(string datacenter, string rack)
    {
        NodeInfo[] nodes = [TestNodes.Node(1, tokens: 0), TestNodes.Node(2, tokens: long.MaxValue), TestNodes.Node(3, datacenter, rack)];

        var after = TokenPlan.After(nodes, new HashSet<NodeId> { nodes[1].Id });

        Assert.Equal(Limits.TokensPerNode, after[nodes[2].Id].Length);
    }

    [Fact]
    public void Nothing_changes_if_a_node_leaves_that_has_no_tokens()
    {
        NodeInfo[] nodes = [TestNodes.Node(1, tokens: [1, 2, 3]), TestNodes.Node(2, tokens: 7)];

        var after = TokenPlan.After([.. nodes, TestNodes.Node(3)], new HashSet<NodeId> { TestNodes.Id(3) });

        Assert.Equal(nodes.Select(node => node.Tokens), after.Values);
    }

    /// <summary>With one token each, the two nodes of the first rack cannot have equal shares under both strategies.</summary>
    [Fact]
    public void The_search_ends_on_a_ring_that_cannot_be_balanced()
    {
        NodeInfo[] nodes = [.. Enumerable.Range(1, 4).Select(i => TestNodes.Node(i, "dc1", i == 3 ? "r2" : "r1", (i - 2L) << 61))];

        var after = TokenPlan.After(nodes, new HashSet<NodeId> { nodes[3].Id });

        Assert.Equal(3, after.Values.Select(own => Assert.Single(own)).Distinct().Count());
    }

    [Fact]
    public void The_order_in_which_nodes_are_named_does_not_matter()
    {
        NodeInfo[] nodes = [.. Sized([], 9, 3), TestNodes.Node(50, rack: "r1"), TestNodes.Node(51, rack: "r2"), TestNodes.Node(52, rack: "r0")];
        var leaving = new HashSet<NodeId> { nodes[2].Id };

        Assert.Equal(TokenPlan.After(nodes, leaving).Values, TokenPlan.After([.. nodes.Reverse()], leaving).Values);
    }

    [Fact]
    public void A_data_centre_grows_independently_of_the_others()
    {
        var before = TokenAllocation.Even([.. Enumerable.Range(1, 6).Select(i => TestNodes.Node(i, i > 3 ? "dc2" : "dc1"))]);

        var after = Planned([.. before, TestNodes.Node(7, "dc2")], NoOne);

        foreach (var factor in (int[])[1, 2, 3])
        {
            var strategy = TestStrategies.Topology(("dc1", factor), ("dc2", factor));
            AssertEven(after, strategy);
            Assert.InRange(Moved(before, after, strategy), 0, 1.1 * ReplicaMap.Create(after, strategy, "dc1").Ownership()[TestNodes.Id(7)]);
        }
    }

    /// <summary>Resizes the cluster: adds nodes to the racks in turn, or removes nodes from the largest racks.</summary>
    private static ImmutableArray<NodeInfo> Sized(ImmutableArray<NodeInfo> nodes, int size, int racks)
    {
        var next = nodes.Select(node => node.PeerAddress.Address.GetAddressBytes()[3]).DefaultIfEmpty().Max();
        var joining = Enumerable.Range(0, Math.Max(0, size - nodes.Length)).Select(i => TestNodes.Node(next + 1 + i, rack: $"r{(nodes.Length + i) % racks}"));
        var leaving = Enumerable.Range(size, Math.Max(0, nodes.Length - size)).GroupBy(i => $"r{i % racks}")
            .SelectMany(rack => nodes.Where(node => node.Rack == rack.Key).OrderBy(node => node.Tokens[0].Value % 1_009).Take(rack.Count()));
        return Planned([.. nodes, .. joining], leaving.Select(node => node.Id).ToHashSet());
    }

    private static ImmutableArray<NodeInfo> Planned(ImmutableArray<NodeInfo> members, IReadOnlySet<NodeId> leaving)
    {
        var tokens = TokenPlan.After(members, leaving);

        Assert.Equal(members.Select(node => node.Id).Except(leaving).Order(), tokens.Keys);
        Assert.All(tokens.Values, own => Assert.Equal(Limits.TokensPerNode, own.Length));
        Assert.All(tokens.Values, own => Assert.Equal(own.Order(), own));
        Assert.Equal(tokens.Count * Limits.TokensPerNode, tokens.Values.SelectMany(own => own).Distinct().Count());
        Assert.DoesNotContain(Token.Minimum, tokens.Values.SelectMany(own => own));
        return [.. members.Where(node => !leaving.Contains(node.Id)).Select(node => node with { Tokens = tokens[node.Id] })];
    }

    private static IEnumerable<ReplicationStrategy> Strategies =>
        Enumerable.Range(1, 3).SelectMany(factor => (ReplicationStrategy[])[new SimpleStrategy(factor), TestStrategies.Topology(("dc1", factor))]);

    private static void AssertEven(ImmutableArray<NodeInfo> nodes, double tolerance = 0.05) =>
        Assert.All(Strategies, strategy => AssertEven(nodes, strategy, tolerance));

    private static void AssertEven(ImmutableArray<NodeInfo> nodes, ReplicationStrategy strategy, double tolerance = 0.05)
    {
        var owned = ReplicaMap.Create(nodes, strategy, "dc1").Ownership();
        foreach (var datacenter in nodes.GroupBy(node => node.Datacenter))
        {
            var mean = datacenter.Average(node => owned[node.Id]);
            Assert.All(datacenter, node => Assert.InRange(owned[node.Id] / mean, 1 - tolerance, 1 + tolerance));
        }
    }

    /// <summary>Asserts that at most 10% more data moves than the new nodes must receive.</summary>
    private static void AssertLittleMoved(ImmutableArray<NodeInfo> before, ImmutableArray<NodeInfo> after) => Assert.All(Strategies, strategy =>
    {
        var owned = ReplicaMap.Create(after, strategy, "dc1").Ownership();
        Assert.InRange(Moved(before, after, strategy), 0, 1.1 * after.Except(before, SameId).Sum(node => owned[node.Id]));
    });

    private static IEqualityComparer<NodeInfo> SameId { get; } = EqualityComparer<NodeInfo>.Create((left, right) => left?.Id == right?.Id, node => node.Id.GetHashCode());

    /// <summary>Returns the fraction of the ring that nodes newly hold after the change, summed over all nodes.</summary>
    private static double Moved(ImmutableArray<NodeInfo> before, ImmutableArray<NodeInfo> after, ReplicationStrategy strategy)
    {
        var (old, current) = (ReplicaMap.Create(before, strategy, "dc1"), ReplicaMap.Create(after, strategy, "dc1"));
        var moved = 0.0;
        var start = Token.Minimum;
        foreach (var end in old.Ranges.Concat(current.Ranges).Select(range => range.End).Distinct().Order())
        {
            var had = old.Lookup(end);
            moved += current.Lookup(end).Nodes.Count(node => !had.Contains(node)) * (((double)end.Value - start.Value) / Math.ScaleB(1, 64));
            start = end;
        }

        return moved;
    }
}
