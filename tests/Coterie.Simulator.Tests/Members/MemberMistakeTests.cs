using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

/// <summary>Each test breaks one rule of range movement, and the simulation must detect it.</summary>
public sealed class MemberMistakeTests
{
    private const string Gone = "is gone, which was acknowledged";
    private const string Older = "had taken effect before";
    private const string Lost = "All copies of these rows were lost";

    // These runs never cancel a departure: a cancelled move would hide the planted mistake.
    private static readonly RegisterRun Registers = WithoutCancelledLeaves(MemberRuns.Registers);
    private static readonly RegisterRun Steady = WithoutCancelledLeaves(MemberRuns.Steady);
    private static readonly RegisterRun SingleCopies = WithoutCancelledLeaves(MemberRuns.SingleCopies);
    private static readonly RegisterRun Hints = WithoutCancelledLeaves(MemberRuns.Hints);
    private static readonly RowRun DeletedRows = WithoutCancelledLeaves(MemberRuns.DeletedRows);

    // Replication factor 1. Network stalls make nodes learn of each step at different times; there are no other faults.
    private static readonly RegisterRun Stalled = Steady with { Replication = new(1), Faults = Steady.Faults with { Alter = 0, StallChance = 0.05 } };

    // No node is down, so many moves finish. Resets and slow links make the new replicas miss writes, and delay their comparisons.
    private static readonly RegisterRun Lagging = SingleCopies with
    {
        Faults = FaultOptions.None with { Join = 4, Leave = 4, SlowLink = 8, Reset = 8, Repair = 4, StallChance = 0.05 },
    };

    [Fact]
    public void A_write_acknowledged_by_a_non_replica_is_found() =>
        (Registers with { Cluster = Registers.Cluster with { Tampering = static _ => MemberMistakes.AnyoneAcknowledges() } }).MustBeFound(Registers, 40, Gone, Older);

    [Fact]
    public void A_write_acknowledged_by_only_one_side_of_a_range_move_is_found()
    {
        var busy = Stalled with { Workload = Stalled.Workload with { ThinkTime = TimeSpan.FromMilliseconds(10) } };
        (busy with { Cluster = busy.Cluster with { Tampering = MemberMistakes.OneSideCounts } }).MustBeFound(busy, 10, Gone, Older);
    }

    [Fact]
    public void A_read_answered_by_a_non_replica_is_found() => Mistaken(Stalled, MemberMistakes.AnyoneAnswers).MustBeFound(Stalled, 20, Older);

    /// <summary>From format level 11, members also refuse a removed sender, which would hide this mistake.</summary>
    [Fact]
    public void A_removed_node_that_returns_and_counts_in_a_quorum_is_found()
    {
        var run = new RemovedNodeRun();
        run = run with { Cluster = run.Cluster with { Program = new(10) } };
        (run with { Cluster = run.Cluster with { Tampering = MemberMistakes.EarlierRingsCount } }).MustBeFound(run, 10, "a quorum gives");
    }

    [Fact]
    public void Hints_lost_with_a_leaving_node_are_found() =>
        (Hints with { Cluster = Hints.Cluster with { Engine = static engine => new ForgottenHints(engine, losesHints: false) } }).MustBeFound(Hints, 20, Gone, Older);

    [Fact]
    [Long]
    public void A_new_replica_that_is_not_waited_for_by_a_sweep_is_found() =>
        Mistaken(DeletedRows, HorizonMistakes.SlowPairsAreIgnored).MustBeFound(DeletedRows, 5, "brings back", "misses insert");

    [Fact]
    public void Replicas_that_leave_before_the_new_ones_have_all_data_are_found() =>
        MustBeFound(Lagging with { Faults = Lagging.Faults with { SlowDisk = 8 } }, MemberMistakes.EveryoneIsReady, 5);

    [Fact]
    public void A_last_comparison_that_is_left_out_is_found() =>
        (Lagging with { Cluster = Lagging.Cluster with { Tampering = MemberMistakes.LastComparisonIsLeftOut } })
            .MustBeFound(Lagging, 10, Gone, Older);

    [Fact]
    public void A_new_replica_that_does_not_report_missing_rows_is_found() =>
        MustBeFound(SingleCopies, MemberMistakes.MissingRowsAreNotReported, 5);

    [Fact]
    public void An_increment_acknowledged_but_not_applied_by_a_non_replica_is_found()
    {
        var steady = MemberRuns.Counters with { Replication = new(1), Faults = Steady.Faults with { Alter = 0, StallChance = 0.05 } };

        // The value is too high if the lost increment was negative.
        Mistaken(steady, MemberMistakes.AnyoneCounts).MustBeFound(steady, 10, "which is too little", "which is too much");
    }

    [Fact]
    public void A_write_acknowledged_by_its_partitions_former_group_is_found()
    {
        // Nodes learn of each Raft group split at different times.
        var steady = MemberRuns.DividedLeaders with { Faults = Steady.Faults with { Join = 4, Alter = 0, StallChance = 0.05 } };
        Mistaken(steady, MemberMistakes.FormerGroupsAcknowledge).MustBeFound(steady, 40, Gone, Older);
    }

    [Fact]
    public void A_hint_dropped_after_a_refusal_is_found() => Mistaken(Hints, MemberMistakes.RefusedHintsAreForgotten).MustBeFound(Hints, 10, Gone, Older);

    [Fact]
    public void Rows_left_from_an_earlier_ownership_are_found()
    {
        // With three nodes and a replication factor of two or three, each node gives ranges away and gets them back.
        var restless = DeletedRows with { Faults = DeletedRows.Faults with { Join = 0, Leave = 0, Alter = 1, CopiesMax = 3 } };
        (restless with { Cluster = restless.Cluster with { Engine = static engine => new LeftoverRows(engine) } }).MustBeFound(restless, 40, "brings back", "misses insert");
    }

    private static void MustBeFound(RegisterRun run, Func<FrameTampering> mistake, int seedsMax) =>
        Mistaken(run, mistake).MustBeFound(run, seedsMax, Gone, Older, Lost);

    private static T WithoutCancelledLeaves<T>(T run)
        where T : ClusterRun => (T)(run with { Faults = run.Faults with { Keep = 0 } });

    private static T Mistaken<T>(T run, Func<FrameTampering> mistake)
        where T : ClusterRun => (T)(run with { Cluster = run.Cluster with { Tampering = _ => mistake() } });
}
