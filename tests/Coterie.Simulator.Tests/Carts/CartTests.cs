using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Carts;

/// <summary>Carts in an add-wins table lose no add and get no removed line back, although the devices' clocks are an hour apart.</summary>
public sealed class CartTests
{
    private const string Retried = "add retried after its removal";
    private const string Swept = "entry swept";

    /// <summary>A run that is just long enough for each mistake to show.</summary>
    private static readonly CartRun Short = new() { Span = TimeSpan.FromSeconds(10) };

    [Fact]
    [Quick]
    public void Carts_keep_their_guarantees_under_faults() =>
        new CartRun().MustHold(20, Retried, "fault: cut", "digest mismatch", "hint replayed");

    /// <summary>All kinds of faults, in a small cluster and for just long enough to sweep.</summary>
    [Fact]
    public void Carts_keep_their_guarantees_under_all_kinds_of_faults_at_once()
    {
        var run = MemberRuns.LostDiskCarts;
        var (cluster, faults) = (run.Cluster with { Nodes = 3 }, run.Faults with { NodesMax = 4, Away = 0 });
        (run with { Cluster = cluster, Faults = faults, Span = TimeSpan.FromSeconds(210), Settling = TimeSpan.Zero })
            .MustHold(6, Retried, Swept, "fault: emptied", "fault: joined");
    }

    [Fact]
    [Long]
    public void Carts_keep_their_guarantees_while_ranges_move_disks_are_lost_and_tombstones_are_swept() =>
        MemberRuns.LostDiskCarts.MustHold(6, Retried, Swept, "horizon within the run", "fault: cut", "fault: emptied", "fault: joined");

    /// <summary>Without lost disks, every write that was acknowledged at ONE is checked.</summary>
    [Fact]
    [Long]
    public void Carts_keep_every_write_at_ONE_while_ranges_move_and_tombstones_are_swept() =>
        MemberRuns.Carts.MustHold(6, Retried, Swept, "fault: joined", "fault: took");

    [Fact]
    public void The_same_carts_fail_in_an_ordinary_table() =>
        (Short with { Workload = new() { Conflicts = "last_write_wins" } }).MustBeFound(Short, 1, "is back");

    [Fact]
    public void A_removal_that_writes_a_range_tombstone_is_found() =>
        (Short with { Cluster = new() { Tampering = static _ => CartMistakes.RemovalsAreRanges() } })
            .MustBeFound(Short, 5, "has lost an add");

    [Fact]
    public void A_merge_in_which_an_add_wins_over_its_own_removal_is_found() =>
        (Short with { Cluster = new() { Merge = WrongMerge.DeletionsAreForgotten } }).MustBeFound(Short, 5, "is back");

    [Fact]
    public void A_retry_with_a_new_tag_is_found() =>
        (Short with { Workload = new() { RetriesWithNewTags = true } }).MustBeFound(Short, 5, "twice", "is back");
}
