using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Feeds;

/// <summary>A feed has dense numbers that never change, misses no promised write, and gives the table if its records are merged.</summary>
public sealed class FeedTests
{
    private const string Compared = "partition compared with its records";

    [Fact]
    [Quick]
    public void A_feed_keeps_its_guarantees_under_faults() =>
        new FeedRun().MustHold(20, Compared, "row of a record read at QUORUM", "fault: cut", "hint replayed", "batch replayed");

    [Fact]
    public void A_leader_based_feed_has_each_write_once_and_in_order() => FeedRun.Leaders.MustHold(12, Compared, "fault: cut");

    [Fact]
    public void A_leader_based_feed_outlasts_lost_disks_and_swept_tombstones() => FeedRun.SweptLeaders.MustHold(8, Compared, "fault: emptied", "entry swept");

    [Fact]
    public void No_cursor_passes_a_time_when_the_feed_was_off() => FeedRun.Breaks.MustHold(12, "break of a feed reported");

    [Fact]
    [Long]
    public void No_cursor_passes_a_time_when_a_leader_based_feed_was_off() => FeedRun.LeaderBreaks.MustHold(12, "break of a feed reported");

    [Fact]
    public void A_feed_gets_writes_that_existed_only_as_hints() => FeedRun.SingleCopies.MustHold(8, Compared, "hint replayed");

    [Fact]
    public void The_clients_processors_skip_no_record_while_they_and_the_nodes_are_killed() =>
        RunCatalog.Find("client-feed").MustHold(12, "record processed", "record processed again");

    [Fact]
    [Long]
    public void A_feed_keeps_its_guarantees_in_two_data_centres() => FeedRun.TwoDatacenters.MustHold(6, Compared);

    [Fact]
    [Long]
    public void A_feed_keeps_its_guarantees_while_tombstones_are_swept() => FeedRun.Swept.MustHold(4, Compared, "entry swept");

    [Fact]
    [Long]
    public void A_feed_keeps_its_guarantees_while_ranges_move_and_disks_are_lost() => MemberRuns.Feeds.MustHold(6, Compared, "fault: joined", "fault: emptied");

    [Fact]
    [Long]
    public void A_leader_based_feed_keeps_its_guarantees_while_its_groups_divide_and_move() => MemberRuns.LeaderFeeds.MustHold(6, Compared, "fault: joined");
}
