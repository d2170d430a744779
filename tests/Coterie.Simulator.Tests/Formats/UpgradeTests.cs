using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Formats;

/// <summary>Tests clusters that mix versions of two format levels, and behaviour that depends on the level.</summary>
public sealed class UpgradeTests
{
    private static readonly MissedRangeDeletionRun RangeDeletion = new();

    [Fact]
    [Quick]
    public void Nodes_are_upgraded_one_by_one_and_the_level_rises_while_clients_go_on() =>
        new UpgradeRun().MustHold(12, "went back to the program before", "log LogRaised");

    [Fact]
    public void A_member_that_was_left_behind_stops_until_it_runs_a_later_program() =>
        new LeftBehindRun().MustHold(6);

    [Fact]
    public void A_program_that_is_too_late_for_its_cluster_does_the_others_no_harm() =>
        new SkippedLevelRun().MustHold(4);

    [Fact]
    public void A_cluster_that_was_stopped_goes_up_before_it_serves_with_a_much_later_program() =>
        new StoppedClusterRun().MustHold(4);

    [Fact]
    public void A_deletion_of_a_range_that_anti_entropy_brings_deletes() =>
        RangeDeletion.MustHold(3);

    [Fact]
    public void A_range_that_is_stored_and_not_marked_in_the_header_is_found() =>
        (RangeDeletion with { Cluster = RangeDeletion.Cluster with { Engine = static engine => new LostRangeMarks(engine) } })
            .MustBeFound(RangeDeletion, 1, "were deleted");
}
