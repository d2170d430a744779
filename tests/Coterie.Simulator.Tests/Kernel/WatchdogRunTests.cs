using Coterie.Node.Runtime;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Kernel;

/// <summary>Tests the watchdog of a node under load. Each fault lasts longer than the watchdog's timeout.</summary>
public sealed class WatchdogRunTests
{
    [Theory]
    [InlineData("lost quorum")]
    [InlineData("full disk")]
    [InlineData("pause")]
    [InlineData("overload")]
    [InlineData("clock jump")]
    public void External_faults_do_not_trigger_the_watchdog(string fault) => Run(script =>
    {
        var node = script.Cluster.Nodes[0];
        var process = node.Machine.Process!;
        switch (fault)
        {
            case "lost quorum":
                script.CutOff(node);
                break;
            case "full disk":
                node.Disk.NoSpace = true;
                break;
            case "pause":
                process.Pause();
                script.Wait(200);
                node.Node!.Watchdog.CheckProgress();
                process.Resume();
                break;
            case "clock jump":
                node.Machine.Clock.Offset += TimeSpan.FromDays(1);
                break;
        }

        for (var look = 0; look < 15; look++)
        {
            if (fault == "overload")
            {
                // Only the watchdog's thread gets the CPU, apart from 1 % of the time. Syncs take seconds.
                node.SyncLatencyMax = TimeSpan.FromSeconds(10);
                process.Pause();
                script.Wait(4.95);
                process.Resume();
            }

            script.Wait(fault == "overload" ? 0.05 : Watchdog.Interval.TotalSeconds);
            node.Node!.Watchdog.CheckProgress();
            Assert.Null(node.Node.Watchdog.Problem);
        }
    });

    [Fact]
    public void The_watchdog_names_a_writer_whose_disk_never_answers() => Run(static script =>
    {
        var node = script.Cluster.Nodes[0];
        node.SyncLatencyMax = TimeSpan.FromDays(10);
        for (var look = 0; look < 15; look++)
        {
            script.Wait(Watchdog.Interval.TotalSeconds);
            node.Node!.Watchdog.CheckProgress();
        }

        Assert.Contains("the storage writer", node.Node!.Watchdog.Problem, StringComparison.Ordinal);
    });

    private static void Run(Action<Script> steps) => Script.Run(new SimulatedClusterOptions(), script =>
    {
        var options = new RegisterWorkloadOptions { Timestamps = TimestampSource.Leader, Clients = 2, ThinkTime = TimeSpan.FromSeconds(1) };
        var workload = new RegisterWorkload(script.Cluster.Simulation, script.Cluster.CqlAddresses, options);
        workload.CreateTable(Replication.Three, "BLOCKING", Script.Limit);
        workload.Start();
        steps(script);
    });
}
