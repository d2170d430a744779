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
    public void A_member_with_an_outdated_version_stops_until_it_is_upgraded() =>
        new LeftBehindRun().MustHold(6);

    [Fact]
    public void A_version_too_new_for_its_cluster_does_not_harm_other_nodes() =>
        new SkippedLevelRun().MustHold(4);

    [Fact]
    public void A_cluster_restarted_on_a_much_newer_version_raises_its_level_before_serving() =>
        new StoppedClusterRun().MustHold(4);

    [Fact]
    public void A_range_tombstone_delivered_by_anti_entropy_takes_effect() =>
        RangeDeletion.MustHold(3);

    [Fact]
    public void A_range_that_is_stored_and_not_marked_in_the_header_is_found() =>
        (RangeDeletion with { Cluster = RangeDeletion.Cluster with { Engine = static engine => new LostRangeMarks(engine) } })
            .MustBeFound(RangeDeletion, 1, "were deleted");
}
