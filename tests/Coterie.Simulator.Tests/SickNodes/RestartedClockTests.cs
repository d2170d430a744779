using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.SickNodes;

public sealed class RestartedClockTests
{
    private static readonly SimulatedClusterOptions Four = new() { Nodes = 4 };

    /// <summary>
    /// After a crash, a hybrid clock starts at its ceiling, which is in the future. If the peers adopted that time, each would only
    /// count up from it until the wall clock caught up. The peer that had made more writes would then win, and not the last one.
    /// </summary>
    [Fact]
    public void While_a_crashed_node_restarts_the_last_write_through_the_others_wins() => Script.Run(new(), static script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.t (p int PRIMARY KEY, v bigint)");
        script.Cluster.Nodes[2].Crash(silent: false);
        script.Cluster.Nodes[2].Start();
        for (var value = 1; value <= 40; value++)
        {
            var update = new CqlRequest($"UPDATE k.t SET v = {value} WHERE p = 0", RegisterWorkloadOptions.Quorum);
            script.Must(update, node: value % 3 == 0 ? 1 : 0);
            Assert.Equal([value], script.Longs("SELECT v FROM k.t WHERE p = 0"));
            var written = DateTimeOffset.UnixEpoch.AddMicroseconds(script.Longs("SELECT writetime(v) FROM k.t")[0]);
            Assert.InRange((written - script.Now).TotalMilliseconds, -100, 100);
            script.Wait(0.1);
        }
    });

    /// <summary>
    /// The peers refuse the node's first handshakes, and their refusals carry the time. A reset of the
    /// connection could discard a refusal.
    /// </summary>
    [Fact]
    public void A_node_with_a_wrong_clock_learns_the_time_before_it_serves() => Script.Run(new(), static script =>
    {
        var node = script.Cluster.Nodes[0];
        script.Wait(2);
        node.Machine.Clock.Offset += TimeSpan.FromHours(2);
        for (var restart = 0; restart < 20; restart++)
        {
            node.Crash(silent: false);
            script.Wait(5);
            node.Start();
            script.Await(() => node.IsServing);
            Assert.Equal(script.Now, node.Node!.Time.GetUtcNow(), TimeSpan.FromSeconds(1));
        }
    });

    /// <summary>Half of the nodes cannot confirm a time, so they cannot tell whether a step is a fault or a correction.</summary>
    [Fact]
    public void A_clock_that_steps_before_the_time_is_confirmed_hides_rows_only_until_then() => Script.Run(Four, static script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.t (p int PRIMARY KEY, v bigint)");
        script.Must(new CqlRequest("INSERT INTO k.t (p, v) VALUES (0, 1) USING TTL 3600", RegisterWorkloadOptions.All));
        var nodes = script.Cluster.Nodes;
        RestartOnlyTwo(script);

        nodes[0].Machine.Clock.Offset += TimeSpan.FromHours(2);
        script.Wait(60);
        Assert.Empty(script.Longs("SELECT v FROM k.t WHERE p = 0", RegisterWorkloadOptions.One));

        nodes[2].Start();
        nodes[3].Start();
        script.Await(() => nodes.All(static node => node is { IsServing: true, Node.Time.IsConfirmed: true }));
        Assert.Equal([1L], script.Longs("SELECT v FROM k.t WHERE p = 0", RegisterWorkloadOptions.One));
    });

    [Theory]
    [InlineData(FaultKind.ClockAhead)]
    [InlineData(FaultKind.WrongClock)]
    public void A_fault_plan_can_spare_clocks_until_the_time_is_confirmed(FaultKind kind) => Script.Run(Four, script =>
    {
        var nodes = script.Cluster.Nodes;
        var options = FaultOptions.None with { ClockAhead = 1, WrongClock = 1, Only = new HashSet<FaultKind> { kind } };
        var plan = new FaultPlan(script.Cluster, options with { SparesUnconfirmedClocks = true });
        RestartOnlyTwo(script);

        plan.RunFor(TimeSpan.FromSeconds(30));
        Assert.DoesNotContain(plan.Done, line => nodes.Take(2).Any(node => line.Contains(node.Machine.Name, StringComparison.Ordinal)));

        plan.HealAll();
        script.Await(() => nodes.All(static node => node is { IsServing: true, Node.Time.IsConfirmed: true }));
        var notes = plan.Done.Count;
        plan.RunFor(TimeSpan.FromSeconds(5));
        Assert.NotEmpty(plan.Done.Skip(notes));
    });

    private static void RestartOnlyTwo(Script script)
    {
        var nodes = script.Cluster.Nodes.ToList();
        nodes.ForEach(static node => node.Crash(silent: false));
        nodes[..2].ForEach(static node => node.Start());
        script.Await(() => nodes[0].IsServing && nodes[1].IsServing);
    }
}
