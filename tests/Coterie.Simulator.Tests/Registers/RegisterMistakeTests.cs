using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>
/// Proves that the simulation can fail. Each mistake is injected into every node, and the expected check must find it within a given number
/// of seeds.
/// </summary>
public sealed class RegisterMistakeTests
{
    private const string TooOld = "which had taken effect before";
    private const string Gone = "is gone";
    private const string Differ = "replicas differ";

    [Fact]
    public void Read_repair_that_is_skipped_is_found() =>
        (RegisterRuns.InOrder with { ReadRepair = "NONE" }).MustBeFound(RegisterRuns.InOrder, 60, TooOld);

    [Fact]
    public void Read_repair_that_is_not_waited_for_is_found() =>
        (RegisterRuns.InOrder with { ReadRepair = "ASYNC" }).MustBeFound(RegisterRuns.InOrder, 60, TooOld);

    [Fact]
    public void A_write_answered_one_replica_early_is_found() =>
        (RegisterRuns.InOrder with { Workload = new() { WriteRequired = 1 } }).MustBeFound(RegisterRuns.InOrder, 40, TooOld, Gone);

    [Fact]
    [Quick]
    public void A_read_answered_one_replica_early_is_found() =>
        (RegisterRuns.InOrder with { Workload = new() { ReadRequired = 1 } }).MustBeFound(RegisterRuns.InOrder, 10, TooOld);

    [Fact]
    [Quick]
    public void An_acknowledgement_before_the_sync_is_found() =>
        (RegisterRuns.InOrder with { Cluster = new() { Engine = static engine => new EarlyAcknowledgement(engine) } })
            .MustBeFound(RegisterRuns.InOrder, 10, TooOld, Gone, Differ);

    [Fact]
    public void A_loss_of_power_that_is_not_noticed_is_found() =>
        (RegisterRuns.Unsynced with { Cluster = RegisterRuns.Unsynced.Cluster with { NoticesLoss = false } })
            .MustBeFound(RegisterRuns.Unsynced, 10, TooOld, Gone);

    [Fact]
    public void A_refusal_that_counts_as_an_acknowledgement_is_found() =>
        (RegisterRuns.InOrder with { Cluster = new() { Tampering = static _ => FrameMistakes.RefusalsCountAsAcknowledgements() } })
            .MustBeFound(RegisterRuns.InOrder, 40, TooOld, Gone);

    [Fact]
    [Quick]
    public void A_merge_in_which_the_last_arrival_wins_is_found() =>
        (RegisterRuns.InOrder with { Cluster = new() { Merge = WrongMerge.LaterArrivalWins } }).MustBeFound(RegisterRuns.InOrder, 10, TooOld, Differ);

    [Fact]
    public void A_merge_whose_ties_go_to_the_last_arrival_is_found() =>
        (RegisterRuns.EqualTimestamps with { Cluster = new() { Merge = WrongMerge.LaterArrivalWinsTies } })
            .MustBeFound(RegisterRuns.EqualTimestamps, 10, TooOld, Differ);

    [Fact]
    public void A_merge_whose_ties_go_to_the_smaller_value_is_found() =>
        (RegisterRuns.EqualTimestamps with { Cluster = new() { Merge = WrongMerge.LowerValueWinsTies } })
            .MustBeFound(RegisterRuns.EqualTimestamps, 10, TooOld, Differ);

    [Fact]
    public void A_hybrid_clock_that_forgets_its_ceiling_is_found() =>
        (RegisterRuns.ServerTimestampsAlone with
        {
            Cluster = RegisterRuns.ServerTimestampsAlone.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "node/clock-ceiling") },
        }).MustBeFound(RegisterRuns.ServerTimestampsAlone, 20, "stamped");

    [Fact]
    public void Replicas_that_do_not_report_newer_timestamps_are_found() =>
        (RegisterRuns.ServerTimestamps with
        {
            Cluster = RegisterRuns.ServerTimestamps.Cluster with { Tampering = static _ => FrameMistakes.NewerTimestampsAreNotReported() },
        }).MustBeFound(RegisterRuns.ServerTimestamps, 20, "stamped");

    [Fact]
    public void A_ceiling_of_stamps_that_is_forgotten_is_found() =>
        (RegisterRuns.ServerTimestamps with
        {
            Cluster = RegisterRuns.ServerTimestamps.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "node/stamp-ceiling") },
        }).MustBeFound(RegisterRuns.ServerTimestamps, 40, "stamped");

    /// <summary>A write that timed out is allowed to apply late, so no checker fails. Instead, the probe for expired requests is never hit.</summary>
    [Fact]
    public void Requests_that_never_expire_are_found()
    {
        const string situation = "request too old on arrival";
        const int seeds = 5;
        var mistaken = RegisterRuns.InOrder with { Cluster = new() { Tampering = static _ => FrameMistakes.RequestsNeverExpire() } };
        Assert.True(Times(RegisterRuns.InOrder) > 0);
        Assert.Equal(0, Times(mistaken));

        long Times(RegisterRun run) => Enumerable.Range(1, seeds).Sum(seed => run.Run((ulong)seed).Probes[situation]);
    }

    [Fact]
    public void A_row_cache_that_is_not_invalidated_is_found() =>
        (RegisterRuns.InOrder with { Cluster = new() { Engine = static engine => new StaleCache(engine) } })
            .MustBeFound(RegisterRuns.InOrder, 10, TooOld, Differ);
}
