using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Counters;

/// <summary>Tests counters under faults: acknowledged ≤ value ≤ acknowledged + unknown, at every read and at the end.</summary>
public sealed class CounterTests
{
    private const string TooLittle = "too little";
    private const string TooMuch = "too much";
    private static readonly CounterRun Faulty = new();
    private static readonly CounterRun FiveNodes = new() { Cluster = new() { Nodes = 5 } };

    /// <summary>Nodes forget their data losses and serve reads that they should refuse, so only final values are checked.</summary>
    private static readonly CounterRun ForgottenLosses = CounterRun.LostStores with
    {
        Cluster = CounterRun.LostStores.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "losses/") },
        Workload = CounterRun.LostStores.Workload with { JudgesReads = false },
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
    /// An increment whose id was folded away counts twice only if it is retried on a replica that missed the id's tombstone. So links are
    /// cut often, and clients retry soon.
    /// </summary>
    [Fact]
    public void Ids_forgotten_while_clients_still_retry_are_found()
    {
        var run = CounterRun.Insisting with
        {
            Faults = CounterRun.Insisting.Faults with { Cut = 12, CutOneWay = 20 },
            Workload = CounterRun.Insisting.Workload with { Clients = 12, RequestTimeout = TimeSpan.FromMilliseconds(300) },
        };
        (run with { Cluster = run.Cluster with { Configure = static options => CounterRun.Kept(options, TimeSpan.Zero) } }).MustBeFound(run, 20, TooLittle, TooMuch);
    }

    [Fact]
    public void An_increment_based_on_a_stale_sum_is_found() =>
        (Faulty with { Cluster = new() { Engine = static engine => new StaleCache(engine) } }).MustBeFound(Faulty, 10, TooLittle, TooMuch);

    [Fact]
    public void An_increment_acknowledged_before_it_is_locally_durable_is_found() =>
        (Faulty with { Cluster = new() { Engine = static engine => new EarlyAcknowledgement(engine) } }).MustBeFound(Faulty, 60, TooLittle, TooMuch);

    [Fact]
    public void An_identity_that_outlives_its_store_is_found() =>
        (ForgottenLosses with { Cluster = ForgottenLosses.Cluster with { Engine = static engine => new KeptCountingSeed(new ForgetfulEngine(engine, "losses/")) } })
            .MustBeFound(ForgottenLosses, 20, TooLittle, TooMuch);

    [Fact]
    public void An_increment_that_two_replicas_count_is_found() =>
        (FiveNodes with { Cluster = FiveNodes.Cluster with { Tampering = static _ => FrameMistakes.CountsAreDenied() } }).MustBeFound(FiveNodes, 10, TooLittle, TooMuch);
}
