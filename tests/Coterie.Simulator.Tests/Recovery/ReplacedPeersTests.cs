using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>A node starts from a disk whose metadata names none of the other members, so only those can reach it.</summary>
public sealed class ReplacedPeersTests
{
    private static readonly SimulatedClusterOptions Usual = new() { Configure = Hurried.Members };

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void An_old_disk_is_refilled_by_members_that_joined_after_it_was_copied(string kind) => Run(Usual, kind, static script =>
    {
        var (old, peers) = (script.Cluster.Nodes[0], script.Cluster.Nodes.Skip(1).ToList());
        var copy = old.CopyDisk();
        peers.ForEach(peer => Replace(script, peer));
        script.Must("UPDATE d.t SET v = 1 WHERE k = 0");
        Restart(script, old);

        GoBack(old, copy);

        ExpectRefilled(script, old);
        Assert.Equal([1L], script.Longs("SELECT v FROM d.t WHERE k = 0", All));
    });

    private static void Replace(Script script, SimulatedNode peer)
    {
        var successor = script.Cluster.Join();
        script.Await(() => successor.IsWhole);
        Assert.True(script.Cluster.Leave(peer));
        script.Await(() => !script.Cluster.Nodes.Contains(peer));
    }
}
