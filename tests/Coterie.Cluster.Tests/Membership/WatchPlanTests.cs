using Coterie.Cluster.Membership;
using Coterie.Cluster.Tests.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Tests.Membership;

/// <summary>Tests which nodes monitor which peers, in small and large clusters.</summary>
public sealed class WatchPlanTests
{
    [Fact]
    public void A_small_cluster_is_monitored_as_a_full_mesh()
    {
        var metadata = Cluster(WatchPlan.FullMeshMax);
        Assert.True(WatchPlan.IsFullMesh(metadata));
        Assert.All(metadata.Nodes.Keys, node => Assert.Equal(metadata.Nodes.Keys.Where(other => other != node), WatchPlan.Of(metadata, node).Order()));
    }

    [Fact]
    public void A_large_cluster_at_an_older_format_level_uses_a_full_mesh() =>
        Assert.Equal(99, WatchPlan.Of(Cluster(100) with { FormatLevel = new FormatLevel(6) }, TestNode.IdOf(1)).Count);

    [Theory]
    [InlineData(WatchPlan.FullMeshMax + 1)]
    [InlineData(100)]
    [InlineData(300)]
    public void In_a_large_cluster_each_node_has_several_watchers_and_watches_a_bounded_number(int nodes)
    {
        var watchers = Watchers(Cluster(nodes), out var mostWatched);
        Assert.Equal(nodes, watchers.Count);
        Assert.All(watchers, static watched => Assert.InRange(watched.Value.Count, WatchPlan.Circles / 2, WatchPlan.Circles));
        Assert.All(watchers, static watched => Assert.DoesNotContain(watched.Key, watched.Value));
        Assert.InRange(mostWatched, 1, WatchPlan.Circles);
    }

    [Fact]
    public void Every_node_has_watchers_in_other_racks_and_data_centres()
    {
        var metadata = Cluster(120);
        foreach (var (node, watchers) in Watchers(metadata, out _))
        {
            Assert.True(watchers.Count(watcher => metadata.Nodes[watcher].Datacenter != metadata.Nodes[node].Datacenter) >= 2);
            Assert.True(watchers.Count(watcher => metadata.Nodes[watcher].Rack != metadata.Nodes[node].Rack) >= 2);
        }
    }

    [Fact]
    public void Gossip_reaches_every_node_in_a_few_hops()
    {
        var metadata = Cluster(300);
        var reached = new HashSet<NodeId> { TestNode.IdOf(1) };
        for (var step = 0; step < 5; step++)
        {
            reached.UnionWith(reached.SelectMany(node => WatchPlan.Of(metadata, node)).ToList());
        }

        Assert.Equal(300, reached.Count);
    }

    [Fact]
    public void One_more_member_changes_little_for_the_others()
    {
        var (before, after) = (Cluster(200), Cluster(201));
        var changed = before.Nodes.Keys.Sum(node => WatchPlan.Of(after, node).Except(WatchPlan.Of(before, node)).Count());
        Assert.InRange(changed, 1, 200 * WatchPlan.Circles / 4);
    }

    private static Dictionary<NodeId, List<NodeId>> Watchers(ClusterMetadata metadata, out int mostWatched)
    {
        var plans = metadata.Nodes.Keys.ToDictionary(static node => node, node => WatchPlan.Of(metadata, node));
        mostWatched = plans.Values.Max(static plan => plan.Count);
        return plans.SelectMany(static plan => plan.Value.Select(watched => (Watcher: plan.Key, Watched: watched)))
            .GroupBy(static pair => pair.Watched)
            .ToDictionary(static pairs => pairs.Key, static pairs => pairs.Select(static pair => pair.Watcher).ToList());
    }

    /// <summary>Two data centres with three racks each.</summary>
    private static ClusterMetadata Cluster(int count)
    {
        var nodes = Enumerable.Range(1, count).Select(number =>
        {
            var address = TestNode.AddressOf(number);
            return new NodeInfo(TestNode.IdOf(number), address, address, address, $"dc{number % 2}", $"r{number % 6}", []);
        });
        return ClusterMetadata.Empty with { FormatLevel = WatchPlan.FirstLevel, Nodes = ClusterMetadata.Empty.Nodes.AddRange(nodes.Select(static node => KeyValuePair.Create(node.Id, node))) };
    }
}
