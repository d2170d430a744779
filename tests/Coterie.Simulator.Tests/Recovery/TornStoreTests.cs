using Coterie.Simulator.Client;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>
/// A disk has zeroed the last synced blocks of a log, which the node then cuts off like a torn write. What remains is the store of a moment
/// ago. The node cannot know that, so nothing here tells it.
/// </summary>
public sealed class TornStoreTests
{
    /// <summary>Well below the interval of comparisons.</summary>
    private const int RepairedWithinSeconds = 15;

    /// <summary>Each of the two takes a turn, because the replica with the lower id begins their comparisons.</summary>
    [Theory]
    [InlineData(DiskSteps.Leaderless)]
    [InlineData(DiskSteps.LeaderBased)]
    public void Writes_that_were_cut_off_come_back_at_once_while_a_replica_is_absent(string kind) => DiskSteps.Run(new(), kind, script =>
    {
        var nodes = script.Cluster.Nodes;
        nodes[2].Crash(silent: true);
        for (var torn = 0; torn < 2; torn++)
        {
            script.Wait(RepairedWithinSeconds);
            var (node, key) = (nodes[torn], torn + 1);
            var before = node.CopyDisk();
            script.Must(new CqlRequest($"INSERT INTO d.t (k, v) VALUES ({key}, 0)", Quorum));

            // A real process takes a second to start. Within the simulator's few milliseconds, its peers may not notice that it was down.
            node.Crash(silent: false);
            script.Wait(1);
            node.RestoreDisk(before);
            node.Start();
            script.Await(() => node.IsServing);
            Assert.True(node.IsWhole);

            script.Wait(RepairedWithinSeconds);

            nodes[1 - torn].Kill();
            script.Wait(1);
            Assert.Contains(key, script.Longs("SELECT k FROM d.t", One, torn));
            nodes[1 - torn].Start();
        }
    });
}
