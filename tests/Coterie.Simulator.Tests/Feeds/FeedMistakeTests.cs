using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Feeds;

public sealed class FeedMistakeTests
{
    private const string Twice = "appears twice";
    private const string Missing = "the feed misses";

    /// <summary>The error of a read whose next record has a number but is in no segment.</summary>
    private const string Gap = "is before the oldest record";

    private static readonly FeedRun Short = new() { Span = TimeSpan.FromSeconds(12), HealLimit = TimeSpan.FromSeconds(10) };
    private static readonly FeedRun SingleCopies = Short with { Replication = new(1) };

    [Fact]
    public void An_append_that_does_not_compare_the_head_is_found() =>
        MustBeFound(Short, SequencerMistake.AppendsWithoutComparing, Twice, Missing, Gap, "has changed");

    [Fact]
    public void A_sequencer_that_leaves_the_last_batch_unfinished_is_found() => MustBeFound(Short, SequencerMistake.LeavesLastBatchUnfinished, Twice, Missing, Gap);

    [Fact]
    public void Pending_rows_deleted_before_their_batch_is_published_are_found() => MustBeFound(Short, SequencerMistake.IgnoresFailedPublication, Missing, Gap);

    [Fact]
    public void A_batch_that_begins_before_the_last_deletions_is_found() => MustBeFound(Short, SequencerMistake.IgnoresFailedDeletion, Twice);

    [Fact]
    public void Pending_rows_read_from_one_replica_are_found() => MustBeFound(Short, SequencerMistake.ReadsPendingRowsAtOne, Twice);

    [Fact]
    public void A_leader_based_write_that_overtakes_an_earlier_one_is_found() =>
        MustBeFound(Short with { Workload = FeedRun.Leaders.Workload }, SequencerMistake.SkipsEarlierRows, "out of order");

    [Fact]
    public void A_pending_row_with_a_timestamp_from_a_clock_is_found() =>
        (Short with { Cluster = Short.Cluster with { Engine = static engine => new PendingRowsFromClock(engine) } }).MustBeFound(Short, 1, Twice);

    [Fact]
    public void A_replica_that_does_not_scan_for_pending_rows_is_found() =>
        (SingleCopies with { Cluster = Short.Cluster with { Engine = static engine => new PendingRowsUnscanned(engine) } }).MustBeFound(SingleCopies, 10, Missing);

    [Fact]
    public void A_hint_that_loses_its_mark_is_found() =>
        (SingleCopies with { Cluster = Short.Cluster with { Tampering = static _ => FeedMistakes.HintsAreUnmarked() } }).MustBeFound(SingleCopies, 10, Missing);

    [Fact]
    public void A_record_whose_row_only_a_minority_has_is_found()
    {
        var run = FeedRun.WithoutHints with { HealLimit = Short.HealLimit };
        var mistaken = run with { Cluster = run.Cluster with { FeedCoordinators = RecordsBeforeRows.Plant } };
        mistaken.MustBeFound(run, 40, "has no row at QUORUM");
    }

    /// <summary>Format level 9 has this mistake.</summary>
    [Fact]
    public void Numbers_that_just_continue_after_the_feed_was_off_are_found()
    {
        var breaks = Short with { Workload = FeedRun.Breaks.Workload };
        (breaks with { Cluster = breaks.Cluster with { Program = new(9) } }).MustBeFound(breaks, 5, "no break");
    }

    private static void MustBeFound(FeedRun run, SequencerMistake mistake, params string[] because) =>
        With(run, mistake).MustBeFound(With(run, SequencerMistake.None), 10, because);

    private static FeedRun With(FeedRun run, SequencerMistake mistake) =>
        run with { Cluster = run.Cluster with { FeedCoordinators = (node, own) => new MistakenSequencer(node, own, mistake).All } };
}
