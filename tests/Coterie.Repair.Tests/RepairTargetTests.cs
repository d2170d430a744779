using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Repair.Schedule;

namespace Coterie.Repair.Tests;

public sealed class RepairTargetTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 3)]
    [InlineData(3, 2)]
    [InlineData(6, 3)]
    [InlineData(9, 5)]
    [InlineData(4, 1)]
    public void Each_pair_of_replicas_of_each_range_is_driven_by_one_of_the_two(int nodes, int copies)
    {
        var view = new View(Cluster(nodes, copies));
        var maps = new ReplicaMaps(view, "dc1");
        var driven = view.Current.Nodes.Keys.SelectMany(self => RepairTarget.DrivenBy(self, view.Current, maps).Select(target => (Self: self, Target: target))).ToList();

        Assert.Equal(driven.Count, driven.Select(static one => $"{one.Self} {one.Target.Key}").Distinct().Count());
        Assert.All(driven, static one => Assert.True(one.Self.CompareTo(one.Target.Peer) < 0 || (one.Target.IsAlone && one.Self == one.Target.Peer)));
        foreach (var group in maps.For("ks")!.Groups)
        {
            var pairs = from one in @group.Nodes from other in @group.Nodes where one.CompareTo(other) < 0 select (one, other);
            foreach (var (one, other) in pairs)
            {
                foreach (var table in new[] { "a", "b" })
                {
                    Assert.Single(driven, found => found.Self == one && found.Target.Peer == other && found.Target.Group == @group && found.Target.Table.Name == table);
                }
            }
        }

        Assert.Equal(2 * maps.For("ks")!.Groups.Sum(static found => Math.Max(1, found.Nodes.Length * (found.Nodes.Length - 1) / 2)), driven.Count);
    }

    [Fact]
    public void A_target_keeps_its_key_across_epochs_but_not_across_a_truncation()
    {
        var view = new View(Cluster(3, 3));
        var maps = new ReplicaMaps(view, "dc1");
        var self = view.Current.Nodes.Keys.First();
        var before = RepairTarget.DrivenBy(self, view.Current, maps);
        view.Current = view.Current with { Epoch = new Epoch(view.Current.Epoch.Value + 1) };
        Assert.Equal(before.Select(static target => target.Key), RepairTarget.DrivenBy(self, view.Current, maps).Select(static target => target.Key));

        var keyspace = view.Current.Keyspaces["ks"];
        view.Current = view.Current with
        {
            Keyspaces = view.Current.Keyspaces.SetItem("ks", keyspace with { Tables = keyspace.Tables.SetItem("a", keyspace.Tables["a"].WithStorageId(new StorageId(99))) }),
        };
        var after = RepairTarget.DrivenBy(self, view.Current, maps).Select(static target => target.Key).ToHashSet(StringComparer.Ordinal);
        Assert.All(before, target => Assert.Equal(target.Table.Name == "b", after.Contains(target.Key)));
    }

    [Fact]
    public void New_replicas_drive_their_own_fill_and_only_one_of_them_fetches_rows_from_afar()
    {
        var metadata = Moving(1, 2);
        var driven = Enumerable.Range(1, 4)
            .SelectMany(number => DrivenBy(number, metadata).Select(target => (Self: Node(number).Id, Target: target))).ToList();

        Assert.All(driven.GroupBy(static one => one.Target.TableRanges), static pairs =>
        {
            var relay = Assert.Single(pairs, static one => one.Target.IsRelay);
            Assert.Equal([Node(1).Id, Node(2).Id], new[] { relay.Self, relay.Target.Peer }.Order());
            Assert.Equal(
                [(1, 3), (1, 4), (2, 3), (2, 4), (3, 4)],
                pairs.Where(static one => !one.Target.IsRelay).Select(static one => (NumberOf(one.Self), NumberOf(one.Target.Peer))));
        });

        static int NumberOf(NodeId id) => Enumerable.Range(1, 4).Single(number => Node(number).Id == id);
    }

    [Theory]
    [InlineData(1, RingStep.Filling, "dc1", true)]
    [InlineData(2, RingStep.Filling, "dc1", false)]
    [InlineData(1, RingStep.Joint, "dc1", false)]
    [InlineData(1, RingStep.Filling, "dc2", false)]
    [InlineData(4, RingStep.Filling, "dc1", false)]
    public void A_new_replica_has_a_relay_while_its_data_centre_has_no_copy(int self, RingStep step, string datacenterOfOld, bool hasRelay)
    {
        var nodes = Enumerable.Range(1, 4).Select(number => Node(number) with { Datacenter = number == 3 ? datacenterOfOld : "dc2" })
            .ToDictionary(static node => node.Id);
        var group = new ReplicaGroup([Node(1).Id, Node(2).Id, Node(3).Id], []) { Step = step };
        group = group with { Joining = group.Name % 2 == 0 ? [Node(2).Id, Node(1).Id] : [Node(1).Id, Node(2).Id] };

        Assert.Equal(hasRelay ? Node(2).Id : null, new Neighbours(Node(self).Id, nodes).RelayOf(group));
    }

    [Fact]
    public void Another_rack_is_farther_than_the_own_and_nearer_than_another_data_centre()
    {
        NodeInfo[] nodes = [Node(1), Node(2), Node(3) with { Rack = "rack2" }, Node(4) with { Datacenter = "dc2" }];
        var neighbours = new Neighbours(nodes[0].Id, nodes.ToDictionary(static node => node.Id));
        Assert.Equal([0, 0, 1, 2], nodes.Select(node => neighbours.DistanceTo(node.Id)));
    }

    internal static List<RepairTarget> DrivenBy(int number, ClusterMetadata metadata) =>
        RepairTarget.DrivenBy(Node(number).Id, metadata, new ReplicaMaps(new View(metadata), "dc1"));

    /// <summary>Nodes 3 and 4 have all rows. The given nodes form a second data centre, and are each to get a copy.</summary>
    internal static ClusterMetadata Moving(params int[] joining)
    {
        var (metadata, numbers) = (Cluster(1, 1), joining.Concat([3, 4]).Order());
        var nodes = TokenAllocation.Even([.. numbers.Select(Node)])
            .Select(static node => node.Id == Node(3).Id || node.Id == Node(4).Id ? node : node with { Datacenter = "dc2" }).ToList();
        var tokens = nodes.ToImmutableSortedDictionary(static node => node.Id, static node => node.Tokens);
        var copies =
            new Dictionary<string, int> { ["dc1"] = 2, ["dc2"] = joining.Length }.ToImmutableSortedDictionary(StringComparer.Ordinal);
        return metadata with
        {
            Nodes = nodes.ToImmutableSortedDictionary(
                static node => node.Id, static node => node.Datacenter == "dc1" ? node : node with { Tokens = [] }),
            Keyspaces =
                metadata.Keyspaces.SetItem("ks", metadata.Keyspaces["ks"] with { Replication = new NetworkTopologyStrategy(copies) }),
            Ring = RingState.AtRest with { Change = new RingChange(RingStep.Filling, tokens, [], RingState.AtRest.Racks) },
        };
    }

    internal static ClusterMetadata Cluster(int nodes, int copies)
    {
        var keyspace = new KeyspaceSchema("ks", new SimpleStrategy(copies));
        keyspace = keyspace with { Tables = keyspace.Tables.Add("a", Table("a", 1)).Add("b", Table("b", 2)) };
        return ClusterMetadata.Empty with
        {
            Nodes = TokenAllocation.Even([.. Enumerable.Range(1, nodes).Select(Node)]).ToImmutableSortedDictionary(static node => node.Id, static node => node),
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("ks", keyspace),
        };
    }

    private static TableSchema Table(string name, uint id) => new("ks", name, Guid.Empty, new StorageId(id), [], TableOptions.Default);

    private static NodeInfo Node(int number) => new(
        new NodeId(new Guid(number, 0, 0, new byte[8])),
        new IPEndPoint(IPAddress.Loopback, 7000 + number),
        new IPEndPoint(IPAddress.Loopback, 9042 + number),
        new IPEndPoint(IPAddress.Loopback, 9180 + number),
        "dc1",
        "rack1",
        []);

    internal sealed class View(ClusterMetadata metadata) : IMetadataView
    {
        public event Action<ClusterMetadata, ClusterMetadata>? Changed
        {
            add { }
            remove { }
        }

        public ClusterMetadata Current { get; set; } = metadata;
    }
}
