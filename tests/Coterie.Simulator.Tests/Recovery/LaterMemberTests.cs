using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>
/// A node loses its disk after it has replaced a founder of a Raft group. Unlike a founder, it must store its member id before its
/// member can start, so for a moment it serves without one.
/// </summary>
public sealed class LaterMemberTests
{
    private static readonly SimulatedClusterOptions Usual = new() { Configure = Hurried.Members };

    [Fact]
    public void The_node_reports_missing_data_until_its_member_has_recovered() => Run(Usual, LeaderBased, static script =>
    {
        var node = EmptySuccessor(script);

        script.Await(() => node.Node?.Incomplete == 0);

        Assert.False(Assert.Single(node.Node!.Groups).IsClosed);
    });

    [Fact]
    public void A_read_at_ONE_is_not_answered_from_the_empty_store() => Run(Usual, LeaderBased, static script =>
    {
        var node = EmptySuccessor(script);

        Assert.Equal([0L], script.Longs("SELECT v FROM d.t WHERE k = 0", One, script.Cluster.Nodes.ToList().IndexOf(node)));
    });

    /// <summary>Replaces a founder, and returns its successor as soon as that serves on an empty disk.</summary>
    private static SimulatedNode EmptySuccessor(Script script)
    {
        var (founder, successor) = (script.Cluster.Nodes[2], script.Cluster.Join());
        script.Await(() => successor.IsWhole);
        Assert.True(script.Cluster.Leave(founder));
        script.Await(() => !script.Cluster.Nodes.Contains(founder));

        successor.LoseStore();
        successor.Start();
        script.Await(() => successor.IsServing);
        return successor;
    }
}
