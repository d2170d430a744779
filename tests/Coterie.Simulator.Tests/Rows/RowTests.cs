using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Rows;

/// <summary>Tests row, range and partition deletions, and scans with LIMIT and paging, in clusters under faults.</summary>
public sealed class RowTests
{
    private const string Misses = "misses";
    private const string Back = "brings back";
    private const string Differ = "replicas differ";

    private static readonly RowRun Faulty = new();

    [Fact]
    public void Without_faults_scans_see_every_stable_row_once() =>
        new RowRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(8) }.MustHold(4);

    [Fact]
    [Quick]
    public void Under_faults_scans_see_every_stable_row_once() =>
        Faulty.MustHold(20, "short read continued", "scan of several pages", "repair sent", "speculative read");

    [Fact]
    public void Without_read_repair_scans_see_what_was_acknowledged() =>
        new RowRun { Workload = new() { ReadRepair = "NONE" } }.MustHold(5);

    [Fact]
    public void Five_nodes_with_three_replicas_scan_the_whole_ring() =>
        new RowRun { Cluster = new() { Nodes = 5 } }.MustHold(5);

    [Fact]
    public void A_scan_that_ends_early_is_found() =>
        (Faulty with { Cluster = new() { Engine = static engine => new ShortScan(engine, 6) } }).MustBeFound(Faulty, 10, Misses, Differ);

    [Fact]
    public void A_short_read_that_is_not_continued_is_found()
    {
        // Replicas stop at different rows if they missed different deletions. Hints and read repair would soon fix that, so both are off.
        var run = Faulty with
        {
            Workload = new() { ReadRepair = "NONE", Partitions = 1, DeleteShare = 0.1, ScanShare = 0.7, PageSizeMax = 3 },
            Faults = FaultOptions.None with { LossChance = 0.05 },
            Span = TimeSpan.FromSeconds(10),
            HasHints = false,
        };
        (run with { Cluster = new() { Tampering = static _ => FrameMistakes.ShortReadsAreHidden() } }).MustBeFound(run, 5, Misses, Differ);
    }

    [Fact]
    public void Replicas_that_differ_after_a_read_at_all_are_found()
    {
        // The clients only write, so no other check can notice that the table has no read repair.
        var run = Faulty with
        {
            Workload = new() { ScanShare = 0 },
            Faults = FaultOptions.None with { LossChance = 0.05 },
            Span = TimeSpan.FromSeconds(10),
            HasHints = false,
        };
        (run with { Plant = CreateTableWithoutReadRepair }).MustBeFound(run, 5, Differ);
    }

    [Fact]
    public void Brief_answers_that_are_merged_are_found() =>
        (Faulty with { Cluster = new() { Tampering = static _ => FrameMistakes.BriefAnswersAreMerged() } }).MustBeFound(Faulty, 30, Misses, Back, Differ);

    [Fact]
    [Quick]
    public void A_merge_that_forgets_deletions_is_found() =>
        (Faulty with { Cluster = new() { Merge = WrongMerge.DeletionsAreForgotten } }).MustBeFound(Faulty, 10, Misses, Back, Differ);

    private static void CreateTableWithoutReadRepair(SimulatedCluster cluster) =>
        new ClientPool(cluster.Simulation, cluster.CqlAddresses, cluster.Simulation.RandomStream("mistake"), count: 1, network: 14).Prepare(
            [
                $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {Replication.Three}",
                $"CREATE TABLE IF NOT EXISTS {RowWorkload.Table} (p int, c int, v text, PRIMARY KEY (p, c)) WITH read_repair = 'NONE'",
            ],
            TimeSpan.FromSeconds(30));
}
