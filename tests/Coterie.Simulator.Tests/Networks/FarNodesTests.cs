using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Networks;

/// <summary>Two data centres are 70 ms apart. That makes requests slower by their round trips, and does no other harm.</summary>
public sealed class FarNodesTests
{
    private static readonly SimulatedClusterOptions Options = SimulatedClusterOptions.Regions(2, 2);

    [Fact]
    public void Readers_neither_fail_nor_stall_conditional_writes() => Script.Run(Options, static script => Assert.Null(HarmOf(script)));

    [Fact]
    public void A_fixed_wait_for_a_commit_is_found() => Script.Run(Options, static script =>
    {
        foreach (var node in script.Cluster.Nodes)
        {
            PaxosMistakes.IgnoreDistances(node.Node!.PendingProposals!);
        }

        Assert.NotNull(HarmOf(script));
    });

    /// <summary>Describes how the readers of a row fail or slow down its conditional writes; null if they do not.</summary>
    private static string? HarmOf(Script script)
    {
        var (simulation, nodes, reads) = (script.Cluster.Simulation, script.Cluster.Nodes, 0);
        script.Must(
            "CREATE KEYSPACE s WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 2}",
            "CREATE TABLE s.t (k int PRIMARY KEY, v int)");
        script.Wait(5);
        var client = new SimulatedMachine(simulation, "readers", 101, new IPAddress([10, 0, 1, 2]), new SimulatedClock()).Start();

        // Both measurements use the same row, because the distance to the replica that queues a row's writes depends on its key.
        var failures = new List<string>();
        var withoutReaders = TimeOfWrites();
        Assert.Empty(failures);
        client.Post(() => _ = Task.WhenAll(ReadAsync(nodes[1].Cql), ReadAsync(nodes[2].Cql)));
        var withReaders = TimeOfWrites();

        Assert.True(reads > 30, $"{reads} reads");
        return failures.FirstOrDefault()
            ?? (withReaders < 1.5 * withoutReaders ? null : $"{withReaders} with readers, {withoutReaders} without");

        TimeSpan TimeOfWrites()
        {
            var began = simulation.Now;
            for (var value = 0; value < 60; value++)
            {
                var answer = script.AskOnce($"UPDATE s.t SET v = {value} WHERE k = 1 IF v != -1", node: 0);
                if (answer.Outcome != CqlOutcome.Ok)
                {
                    failures.Add($"Write {value}: {answer.Text}");
                }
            }

            return simulation.Now - began;
        }

        async Task ReadAsync(IPEndPoint node)
        {
            var reader = new CqlClient(client, node);
            var read = new CqlRequest("SELECT v FROM s.t WHERE k = 1", RegisterWorkloadOptions.One);
            while ((await reader.QueryAsync(read, Script.Limit)).Outcome == CqlOutcome.Ok)
            {
                reads++;
                await Task.Delay(TimeSpan.FromMilliseconds(20), client.Time);
            }
        }
    }
}
