using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Repair;

/// <summary>Anti-entropy brings replicas the writes that they missed, without any client reads.</summary>
public sealed class RepairTests
{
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

    [Fact]
    public void A_dirty_mark_that_is_not_durable_is_found() =>
        (AfterPowerLoss with { Cluster = new() { Engine = static engine => new LostMarks(engine) } }).MustBeFound(AfterPowerLoss, 5, "not equal within", "rows were sent");

    [Fact]
    public void A_leaf_hash_that_subtracts_the_new_row_instead_of_the_old_is_found() =>
        (Missed with { Cluster = new() { Engine = static engine => new IgnoredSnapshots(engine) } })
            .MustBeFound(Missed, 5, "not equal within", "does not match its rows");
}
