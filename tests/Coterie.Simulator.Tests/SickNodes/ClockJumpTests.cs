using Coterie.Cluster.Health;
using Coterie.Model.Metadata.Drops;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.SickNodes;

/// <summary>
/// Tests jumps of the nodes' clocks. Each cluster starts with a row that lives for a week, one that lives for a
/// year, and a dropped table.
/// </summary>
public sealed class ClockJumpTests
{
    private const int Week = 7;
    private const int Year = 365;

    /// <summary>Enough time for every kind of sweep, and for anti-entropy.</summary>
    private const int SweepSeconds = 50;

    private static readonly TimeSpan Month = TimeSpan.FromDays(30);
    private static readonly string[] Keyspaces = ["eventual", "global"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Nodes_follow_clocks_that_all_jump_together(int nodes) => Run(nodes, static script =>
    {
        Step(Month, script.Cluster.Nodes);

        // The first write after the jump must get its expiry from the new time.
        script.Must(Insert("eventual", days: 1), Insert("global", days: 1));
        script.Wait(SweepSeconds);
        ExpectHealthy(script, Month, [1, Year]);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_cluster_that_was_off_for_a_month_takes_the_new_time(int nodes) => Run(nodes, static script =>
    {
        Step(Month, script.Cluster.Nodes);
        script.RestartAll();
        script.Wait(SweepSeconds);
        ExpectHealthy(script, Month, [Year]);
    });

    [Theory]
    [InlineData(1, false)]
    [InlineData(-1, false)]
    [InlineData(1, true)]
    [InlineData(-1, true)]
    public void One_wrong_clock_of_two_does_not_move_the_time(int months, bool restarts) => Run(2, script =>
    {
        var (sick, healthy) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1]);
        Step(months * Month, [sick]);
        if (restarts)
        {
            sick.Crash(silent: false);
            sick.Start();
        }

        script.Wait(SweepSeconds);
        Assert.Equal((Sickness.WrongClock, Sickness.None), (sick.Node!.Sickness, healthy.Node!.Sickness));
        script.Must(Insert("eventual", days: 1), Insert("global", days: 1));
        Step(-months * Month, [sick]);
        script.Wait(5);
        ExpectHealthy(script, TimeSpan.Zero, [1, Week, Year]);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_node_whose_clock_jumps_while_it_is_cut_off_takes_writes_at_ONE_and_sweeps_nothing(int months) => Run(3, script =>
    {
        var sick = script.Cluster.Nodes[0];
        script.CutOff(sick);
        script.Wait(10);
        Step(months * Month, [sick]);
        var stepped = script.Now;
        script.Must(new CqlRequest(Insert("eventual", days: 1), One));
        Assert.InRange(script.Now - stepped, TimeSpan.Zero, TimeSpan.FromSeconds(2));
        script.Wait(SweepSeconds);
        Assert.False(sick.Node!.Time.IsConfirmed);
        Assert.Equal(0, sick.Node.Counters.Trees.EntriesSwept.Value);
        Assert.Equal([1, Week, Year], script.Longs("SELECT days FROM eventual.t", One).Order());

        script.Cluster.Simulation.Network.HealAll();
        script.Must(Insert("global", days: 1));
        script.Wait(SweepSeconds);
        Step(-months * Month, [sick]);
        script.Wait(5);
        ExpectHealthy(script, TimeSpan.Zero, [1, Week, Year]);
    });

    private static void Run(int nodes, Action<Script> steps) => Script.Run(new() { Nodes = nodes, Configure = Hurried.Sweeps }, script =>
    {
        foreach (var keyspace in Keyspaces)
        {
            script.Must(
                $"CREATE KEYSPACE {keyspace} WITH replication = {new Replication(nodes)} AND consistency = '{keyspace}'",
                $"CREATE TABLE {keyspace}.t (days bigint PRIMARY KEY)",
                Insert(keyspace, Week),
                Insert(keyspace, Year));
        }

        script.Must("CREATE TABLE eventual.dropped (k int PRIMARY KEY)", "DROP TABLE eventual.dropped");
        script.Wait(2);
        steps(script);
    });

    private static string Insert(string keyspace, int days) => $"INSERT INTO {keyspace}.t (days) VALUES ({days}) USING TTL {days * 86_400}";

    private static void Step(TimeSpan step, IEnumerable<SimulatedNode> nodes)
    {
        foreach (var node in nodes)
        {
            node.Machine.Clock.Offset += step;
        }
    }

    /// <param name="skipped">How far the cluster's time must be ahead of the client's.</param>
    /// <param name="rows">The rows that every replica must have.</param>
    private static void ExpectHealthy(Script script, TimeSpan skipped, long[] rows)
    {
        foreach (var (index, node) in script.Cluster.Nodes.Select(static node => node.Node!).Index())
        {
            Assert.Equal((Sickness.None, true), (node.Sickness, node.Time.IsConfirmed));
            Assert.Equal(script.Now + skipped, node.Time.GetUtcNow(), TimeSpan.FromSeconds(1));
            Assert.Equal(skipped == TimeSpan.Zero ? 1 : 0, DroppedThing.AllOf(node.Metadata).Count);
            foreach (var keyspace in Keyspaces)
            {
                Assert.Equal(rows, script.Longs($"SELECT days FROM {keyspace}.t", One, index).Order());
                script.Must(new CqlRequest(Insert(keyspace, Year), All), index);
            }
        }
    }
}
