using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Repair;

/// <summary>Anti-entropy brings replicas the writes that they missed, without any client reads.</summary>
public sealed class RepairTests
{
    private const string WrongLeaf = "does not match its rows";
    private const string SameHash = "had the same hash for other rows";

    private static readonly MissedWritesRun Missed = new();
    private static readonly MissedWritesRun AfterPowerLoss = new() { LosesPower = true };

    [Fact]
    [Quick]
    public void Anti_entropy_sends_only_the_missed_rows() =>
        Missed.MustHold(6, "rows sent by anti-entropy");

    [Fact]
    public void Anti_entropy_sends_only_the_missed_rows_of_a_large_partition() =>
        new MissedWritesRun { OnePartition = true }.MustHold(6, "rows sent by anti-entropy");

    [Fact]
    public void Anti_entropy_sends_only_the_missed_rows_after_peers_lose_power() =>
        AfterPowerLoss.MustHold(4, "rows sent by anti-entropy");

    [Fact]
    public void A_slow_comparison_does_not_delay_those_of_other_tables() => new SlowComparisonRun().MustSucceed(2, requestsMin: 5);

    [Theory]
    [InlineData(3, 1)]
    [InlineData(5, 1)]
    [InlineData(6, 2)]
    public void A_false_alarm_sends_no_row_and_is_not_raised_again(int nodes, int datacenters)
    {
        var run = new SummedLeavesRun(SumEvent.FalseAlarm);
        var distance = TimeSpan.FromMilliseconds(datacenters > 1 ? 35 : 0);
        (run with { Cluster = run.Cluster with { Nodes = nodes, Datacenters = datacenters, Distance = distance } })
            .MustSucceed(4, requestsMin: 0);
    }

    [Fact]
    public void A_row_that_has_rotted_in_a_summed_leaf_is_reported_and_repaired() =>
        new SummedLeavesRun(SumEvent.Rot).MustSucceed(4, requestsMin: 0);

    [Fact]
    public void A_leaf_record_that_is_not_durable_is_found() =>
        (AfterPowerLoss with { Cluster = new() { Engine = static engine => new LostMarks(engine) } })
            .MustBeFound(AfterPowerLoss, 5, "not equal within", "rows were sent", WrongLeaf);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_sweep_that_subtracts_from_a_summed_leaf_or_leaves_its_hash_alone_is_found(bool subtracts)
    {
        var run = new SummedLeavesRun(SumEvent.Sweep);
        (run with { Cluster = run.Cluster with { Engine = engine => new SweptSums(engine, subtracts) } }).MustBeFound(run, 5, SameHash);
    }

    [Fact]
    public void Copied_rows_that_are_summed_are_found()
    {
        Interrupted(sums: true).MustBeFound(Interrupted(sums: false), 5, "not equal within", SameHash);

        static MissedWritesRun Interrupted(bool sums) =>
            new() { Missed = 1, Ingestion = (engine, isDue) => new InterruptedIngestion(engine, isDue, sums) };
    }

    [Fact]
    public void A_write_that_is_dropped_while_its_leaf_is_read_is_found() =>
        (Missed with { Cluster = new() { Engine = static engine => new EarlySnapshots(engine) } }).MustBeFound(Missed, 5, WrongLeaf);
}
