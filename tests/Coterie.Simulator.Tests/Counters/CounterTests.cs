using Coterie.Simulator.Client;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Counters;

/// <summary>Tests counters under faults: acknowledged ≤ value ≤ acknowledged + unknown, at every read and at the end.</summary>
public sealed class CounterTests
{
    private const string TooLittle = "too little";
    private const string TooMuch = "too much";
    private static readonly CounterRun Faulty = new();
    private static readonly CounterRun FaultyAtOne = new() { Workload = AtOne(new()) };
    private static readonly CounterRun FiveNodes = new() { Cluster = new() { Nodes = 5 } };

    /// <summary>Nodes forget their data losses and serve reads that they should refuse, so only final values are checked.</summary>
    private static readonly CounterRun ForgottenLosses = CounterRun.LostStores with
    {
        Cluster = CounterRun.LostStores.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "losses/") },
        Workload = AtOne(CounterRun.LostStores.Workload),
    };

    [Fact]
    public void Without_faults_counters_are_exact() =>
        new CounterRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(8) }.MustHold(4);

    [Fact]
    [Quick]
    public void Under_faults_nothing_is_lost_and_nothing_counted_twice() =>
        Faulty.MustHold(15, "crash lost unsynced batches");

    [Fact]
    public void Non_replica_coordinators_forward_increments() => FiveNodes.MustHold(8);

    [Fact]
    public void Under_faults_a_deleted_counter_starts_from_zero() => (Faulty with { Workload = new() { Deletes = true } }).MustHold(8);

    [Fact]
    public void Lost_stores_lose_no_count() => CounterRun.LostStores.MustHold(5, "fault: emptied");

    [Fact]
    public void Lost_writes_lose_no_count() => CounterRun.Unsynced.MustHold(5);

    [Fact]
    public void A_retried_increment_counts_once() => CounterRun.Insisting.MustHold(8);

    [Fact]
    public void Ids_count_once_while_clocks_are_corrected() => CounterRun.CorrectedClocks.MustHold(8);

    [Fact]
    public void Ids_count_once_while_the_replication_changes() => MemberRuns.CounterIds.MustHold(8);

    /// <summary>
    /// An increment whose id was folded away counts twice only if its retry does not see the id's tombstone, and is stamped above it. That
    /// takes a retry at ONE, seconds later, on a replica that has missed the fold. Random faults rarely produce it.
    /// </summary>
    [Theory]
    [InlineData(0, true)]
    [InlineData(60, false)]
    public void Ids_forgotten_while_clients_still_retry_are_found(int keptSeconds, bool countsTwice) => Script.Run(
        new() { Configure = options => CounterRun.Kept(options, TimeSpan.FromSeconds(keptSeconds)) },
        script =>
        {
            script.Must(
                "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
                "CREATE TABLE k.n (k int PRIMARY KEY, n counter)");
            var increments = Enumerable.Range(1, 100).Select(static id =>
                new CqlRequest("UPDATE k.n SET n = n + 1 WHERE k = 0", RegisterWorkloadOptions.One) { Id = new(id, 0, 0, new byte[8]) });
            script.CutOff(script.Cluster.Nodes[2]);
            foreach (var node in (int[])[0, 2])
            {
                script.Wait(20);
                increments.ToList().ForEach(increment => script.Must(increment, node));
            }

            script.Cluster.Simulation.Network.HealAll();
            Assert.Equal(countsTwice, script.Longs("SELECT n FROM k.n WHERE k = 0", RegisterWorkloadOptions.All) is not [100]);
        });

    [Fact]
    public void An_increment_based_on_a_stale_sum_is_found() =>
        (Faulty with { Cluster = new() { Engine = static engine => new StaleCache(engine) } }).MustBeFound(Faulty, 10, TooLittle, TooMuch);

    [Fact]
    public void An_increment_acknowledged_before_it_is_locally_durable_is_found() =>
        (FaultyAtOne with { Cluster = new() { Engine = static engine => new EarlyAcknowledgement(engine) } })
            .MustBeFound(FaultyAtOne, 60, TooLittle, TooMuch);

    [Fact]
    public void An_identity_that_outlives_its_store_is_found() =>
        (ForgottenLosses with { Cluster = ForgottenLosses.Cluster with { Engine = static engine => new KeptCountingSeed(new ForgetfulEngine(engine, "losses/")) } })
            .MustBeFound(ForgottenLosses, 20, TooLittle, TooMuch);

    [Fact]
    public void An_increment_that_two_replicas_count_is_found() =>
        (FiveNodes with { Cluster = FiveNodes.Cluster with { Tampering = static _ => FrameMistakes.CountsAreDenied() } }).MustBeFound(FiveNodes, 10, TooLittle, TooMuch);

    /// <summary>At QUORUM, the other replicas' rows hide most mistakes in the counting replica's own.</summary>
    private static CounterWorkloadOptions AtOne(CounterWorkloadOptions workload) =>
        workload with { Level = RegisterWorkloadOptions.One, JudgesReads = false };
}
