using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Addresses;

/// <summary>A cluster of one machine, whose first node has only itself in InitialNodes, grows only once that is changed.</summary>
public sealed class LoneFounderTests
{
    private bool _formsAlone = true;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Quick]
    public void A_grown_cluster_gets_a_second_one_only_if_its_first_node_admits_any_join(bool isPlanted) => Run(1, isPlanted, script =>
    {
        var (cluster, first) = (script.Cluster, script.Cluster.Nodes[0]);
        var id = cluster.Newest.ClusterId;
        SimulatedNode[] others = [cluster.Join(), cluster.Join()];
        script.Wait(10);
        if (!isPlanted)
        {
            Assert.Single(first.LastMetadata.Nodes);
            Assert.All(others, static node => AssertWaits(node, $"replace InitialNodes with \"Join\": [ \"{node.Peer}\" ]"));

            // The operator follows the advice, and restarts no node.
            (_formsAlone, first.MayFormCluster) = (false, false);
            first.MoveTo(first.Machine.Address, [others[0].Machine.Address]);
        }

        cluster.AwaitServing(Script.Limit);
        Array.ForEach(others, static node => node.Crash(silent: true));
        first.LoseStore();
        first.Start();
        script.Wait(30);
        Assert.Equal(isPlanted, first.IsServing);
        if (!isPlanted)
        {
            Array.ForEach(others, static node => node.Start());
            cluster.AwaitServing(Script.Limit);
            Assert.Equal(id, first.LastMetadata.ClusterId);
        }
    });

    [Fact]
    public void A_node_beside_the_first_admits_a_machine_only_if_the_first_does() => Run(2, isPlanted: false, script =>
    {
        var (first, beside) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1]);
        var added = script.Cluster.Join();
        added.Kill();
        added.MoveTo(added.Machine.Address, [beside.Machine.Address]);
        added.Start();
        script.Wait(10);
        AssertWaits(added, "InitialNodes names only itself");

        first.Kill();
        script.Wait(30);
        AssertWaits(added, "does not answer: start it, or remove it");

        _formsAlone = false;
        first.Start();
        script.Cluster.AwaitServing(Script.Limit);
        Assert.Equal(2, script.Cluster.Newest.CountMachines());
    });

    [Fact]
    public void A_replacement_on_another_machine_is_admitted() => Run(3, isPlanted: false, static script =>
    {
        var dead = script.Cluster.Nodes[2];
        dead.Crash(silent: true);
        script.Cluster.Forget(dead);
        script.Wait(10);

        script.Cluster.Join(dead);

        script.Cluster.AwaitServing(Script.Limit);
        Assert.Equal((3, 2), (script.Cluster.Newest.Nodes.Count, script.Cluster.Newest.CountMachines()));
    });

    private static void AssertWaits(SimulatedNode node, string reason) =>
        Assert.Contains(reason, node.Node!.Status.Obstacle, StringComparison.Ordinal);

    /// <param name="nodes">The nodes of the one machine. Only the first knows that it would form a cluster.</param>
    private void Run(int nodes, bool isPlanted, Action<Script> steps)
    {
        var options = new SimulatedClusterOptions
        {
            Nodes = 1,
            NodesPerMachine = nodes,
            Configure = node => Hurried.Members(node) with
            {
                WouldFormAloneAsync = () => Task.FromResult(!node.Joins && _formsAlone && !isPlanted),
            },
        };
        Script.Run(options, script =>
        {
            steps(script);
            _formsAlone = true;
        });
    }
}
