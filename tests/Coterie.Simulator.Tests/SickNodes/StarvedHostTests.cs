using Coterie.Cluster.Health;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.SickNodes;

/// <summary>Nodes that share a host with too little CPU time run in short slices, between pauses.</summary>
public sealed class StarvedHostTests
{
    /// <summary>The pauses change every few seconds, so the nodes' reports of each other are often out of date.</summary>
    [Fact]
    public void The_nodes_that_refuse_clients_are_never_a_majority() => Script.Run(new(), static script =>
    {
        var (simulation, nodes) = (script.Cluster.Simulation, script.Cluster.Nodes);
        var random = simulation.RandomStream("starvation");
        var mostRefusing = 0;
        for (var phase = 0; phase < 60; phase++)
        {
            var end = simulation.Now + random.Between(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5));
            foreach (var node in nodes.Where(_ => random.Chance(0.6)))
            {
                var pauseMax = random.Between(TimeSpan.FromMilliseconds(300), TimeSpan.FromMilliseconds(900));
                Starvation.Begin(node.Machine.Process!, random, pauseMax, () => simulation.Now >= end);
            }

            while (simulation.Now < end + TimeSpan.FromSeconds(1))
            {
                script.Wait(0.05);
                mostRefusing = Math.Max(mostRefusing, nodes.Count(static node => !node.Node!.Status.TakesRequests));
            }
        }

        Assert.Equal(1, mostRefusing);
    });

    [Theory]
    [InlineData(100)]
    [InlineData(800)]
    public void A_starved_node_reports_too_little_CPU_time(int pauseMilliseconds) => Script.Run(new(), script =>
    {
        var (random, starved) = (script.Cluster.Simulation.RandomStream("starvation"), script.Cluster.Nodes[0]);
        Starvation.Begin(starved.Machine.Process!, random, TimeSpan.FromMilliseconds(pauseMilliseconds), static () => false);
        script.Wait(15);

        Assert.Equal("too little CPU time", starved.Node!.Sickness.Describe());
    });
}
