using Coterie.Model.Ids;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using static Coterie.Simulator.Tests.Recovery.LossSteps;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>Tests nodes that return with the disks that a takeover has given up as lost.</summary>
public sealed class OldDiskTests
{
    /// <summary>
    /// Options that turn witnesses off. They would notice the old disk too, and so hide whether the takeover has shut it out.
    /// </summary>
    private static readonly SimulatedClusterOptions WithoutWitnesses = new() { Configure = Hurried.Members, NoticesOldDisks = false };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_old_disk_serves_again_only_if_reports_hide_the_loss(bool isPlanted) => Run(WithoutWitnesses, 3, script =>
    {
        var (disks, node) = (script.Empty(1, 2), script.Cluster.Nodes[1]);
        script.Falsify(report => isPlanted && report.LostAt is not null ? report with { LostAt = Epoch.Zero } : report);
        script.TakeOver();
        script.ExpectRebuilt(Below(Initial));

        // Stop the survivor, to show that any recovered member refuses the old disk.
        script.Cluster.Nodes[0].Crash(silent: false);
        node.StartWith(disks[0]);
        script.Wait(5);
        Assert.Equal((isPlanted, isPlanted), (node.IsServing, node.Refused is null));
    });

    [Fact]
    [Long]
    public void Two_old_disks_that_return_alone_take_writes_that_are_lost_when_they_reach_the_survivor() => Run(static script =>
    {
        var (disks, nodes) = (script.Empty(1, 2), script.Cluster.Nodes);
        script.TakeOver();
        script.Cluster.AwaitServing(Limit);
        var (second, third) = (nodes[1].Disk, nodes[2].Disk);
        script.CutOff(nodes[0]);
        nodes[1].StartWith(disks[0]);
        nodes[2].StartWith(disks[1]);
        script.Insert(Initial, 2 * Initial, via: 1);

        script.Cluster.Simulation.Network.HealAll();
        script.Await(() => nodes[1].Refused is not null && nodes[2].Refused is not null);
        nodes[1].StartWith(second);
        nodes[2].StartWith(third);
        script.ExpectRebuilt(Below(Initial));
    });
}
