using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Addresses;

/// <summary>Empty nodes form a cluster only if there is none.</summary>
public sealed class FoundingTests
{
    private const int Founders = 3;

    private static readonly SimulatedClusterOptions Named = new() { HasNames = true, Configure = Hurried.Members };

    /// <summary>
    /// The time allowed for a recovery. It includes the minute that the remaining members wait before they take over from a
    /// majority of voters that lost their votes.
    /// </summary>
    private static readonly TimeSpan RecoveryLimit = TimeSpan.FromMinutes(3);

    [Fact]
    public void A_new_cluster_waits_until_all_initial_names_resolve() => Seeds.Run(3, static seed =>
    {
        var cluster = new SimulatedCluster(seed, Named);
        cluster.Nodes[0].Start();
        cluster.Nodes[1].Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal("it waits for n3.test:7000", cluster.Nodes[0].Node!.Status.Obstacle);

        cluster.Nodes[2].Start();
        cluster.AwaitServing(Script.Limit);
        return cluster.Simulation;
    });

    [Fact]
    public void A_new_cluster_forms_although_its_names_first_lead_to_the_wrong_nodes() => Seeds.Run(6, static seed =>
    {
        var cluster = new SimulatedCluster(seed, Named);
        var dns = cluster.Simulation.Network.Dns;
        foreach (var node in cluster.Nodes)
        {
            dns.Publish(node.Name!, cluster.Nodes[node.Number % Founders].Machine.Address);
        }

        dns.Lag = TimeSpan.FromSeconds(20);
        cluster.Simulation.RunFor(dns.Lag);
        cluster.Start(Script.Limit);
        Assert.All(cluster.Nodes, node => Assert.Equal(node.Node!.Id, cluster.Newest.MemberWith(node.Name)));
        return cluster.Simulation;
    });

    [Fact]
    public void A_node_joins_if_it_is_added_to_the_initial_nodes()
    {
        var options = Named with
        {
            Configure = static node => node.Joins ? node with { Joins = false, InitialNodes = node.InitialNodes.Add(node.Name!) } : node,
        };
        Script.Run(options, static script =>
        {
            var added = script.Cluster.Join();
            script.Cluster.AwaitServing(RecoveryLimit);
            Assert.Equal(added.Node!.Id, script.Cluster.Nodes[0].Node!.Metadata.MemberWith(added.Name));
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_emptied_node_is_not_turned_away_by_a_member_that_has_missed_its_new_address(bool answersAlone) =>
        Script.Run(new(), script =>
        {
            var (network, nodes) = (script.Cluster.Simulation.Network, script.Cluster.Nodes);
            var (lagging, current, moved, id) = (nodes[0], nodes[1], nodes[2], nodes[2].Node!.Id);
            var address = new IPAddress([10, 0, 0, 99]);
            lagging.SyncLatencyMax = TimeSpan.FromDays(10);
            moved.Kill();
            moved.MoveTo(address, [lagging.Machine.Address, current.Machine.Address, address]);
            moved.Start();
            script.Await(() => moved.IsServing);

            moved.LoseStore();
            if (answersAlone)
            {
                network.CutBothWays(address, current.Machine.Address);
            }

            moved.Start();
            script.Wait(10);
            network.HealAll();
            script.Await(() => moved.Node?.Id == id);
        });

    [Fact]
    public void An_emptied_node_is_turned_away_if_no_member_knows_its_address() => Script.Run(new(), static script =>
    {
        var (nodes, address) = (script.Cluster.Nodes, new IPAddress([10, 0, 0, 99]));
        var stranger = nodes[2];
        stranger.LoseStore();
        stranger.MoveTo(address, [nodes[0].Machine.Address, nodes[1].Machine.Address, address]);
        stranger.MayBeRefused = true;

        stranger.Start();

        script.Await(() => stranger.Refused is not null);
        Assert.Contains("formed without this node", stranger.Refused, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Emptied_founders_form_a_second_cluster_only_if_they_ask_no_further_node(bool isPlanted)
    {
        // The configuration lists more nodes as the cluster grows. A founder gets the longer list when it restarts at a new address.
        var options = Named with
        {
            Configure = node => Hurried.Members(node) with
            {
                FurtherNodes = HasMoved(node.PeerAddress) && !isPlanted ? [SimulatedNode.NameOf(4), SimulatedNode.NameOf(5)] : [],
            },
        };
        Script.Run(options, script =>
        {
            var cluster = script.Cluster;
            var founders = GrowAndEmptyFounders(cluster);
            var first = cluster.Newest;
            cluster.Nodes.Skip(Founders).ToList().ForEach(script.CutOff);
            founders.ForEach(static node => node.Start());
            script.Wait(30);
            Assert.All(founders, node => Assert.Equal(isPlanted, node.Node!.Metadata.IsBootstrapped));
            if (!isPlanted)
            {
                Assert.Equal("it waits for n4.test:7000, n5.test:7000", founders[0].Node!.Status.Obstacle);
                cluster.Simulation.Network.HealAll();
                cluster.AwaitServing(RecoveryLimit);
                Assert.All(founders, node => Assert.Equal(first.MemberWith(node.Name), node.Node!.Id));
            }
        });
    }

    [Fact]
    public void Emptied_founders_return_to_the_cluster_of_an_unlisted_member_that_connects_to_them() => Script.Run(Named, static script =>
    {
        var founders = GrowAndEmptyFounders(script.Cluster);
        var first = script.Cluster.Newest;
        founders[0].Start();
        script.Wait(10);
        founders[1].Start();
        founders[2].Start();

        script.Cluster.AwaitServing(RecoveryLimit);
        Assert.All(founders, node => Assert.Equal(first.MemberWith(node.Name), node.Node!.Id));
    });

    private static List<SimulatedNode> GrowAndEmptyFounders(SimulatedCluster cluster)
    {
        cluster.Join();
        cluster.Join();
        cluster.AwaitServing(RecoveryLimit);
        var founders = cluster.Nodes.Take(Founders).ToList();
        foreach (var node in founders)
        {
            node.LoseStore();
            node.Machine.Address = new IPAddress([10, 0, 2, (byte)node.Number]);
        }

        return founders;
    }

    private static bool HasMoved(IPEndPoint address) => address.Address.GetAddressBytes() is [10, 0, 2, _];
}
