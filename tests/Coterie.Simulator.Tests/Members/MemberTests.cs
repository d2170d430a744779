using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

/// <summary>The guarantees of a stable cluster also hold while nodes join and leave and replication factors change.</summary>
public sealed class MemberTests
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(30);

    /// <summary>The run only changes membership and delays messages, so no request has a reason to fail.</summary>
    [Fact]
    public void No_request_fails_because_ranges_move() => MemberRuns.Steady.MustSucceed(3, 500);

    [Fact]
    public void Reads_see_the_latest_write_while_ranges_move() =>
        MemberRuns.Registers.MustHold(3, "fault: joined", "fault: asked", "fault: killed");

    [Fact]
    public void Reads_see_the_latest_write_while_nodes_change_racks() =>
        MemberRuns.Racks.MustHold(3, "fault: carried");

    [Fact]
    [Quick]
    public void Reads_see_the_latest_write_while_dead_nodes_are_removed_and_replaced() =>
        MemberRuns.Removals.MustHold(3, "fault: replaced", "given up while ranges move", "given up while another is down");

    [Fact]
    public void Reads_see_the_latest_write_while_two_of_five_replicas_are_removed() =>
        (MemberRuns.DoubleRemovals with { Span = Short }).MustHold(1, "given up as the second replica of a range");

    [Fact]
    public void Scans_see_every_stable_row_once_while_dead_nodes_are_removed() =>
        MemberRuns.RowRemovals.MustHold(1, "given up while ranges move", "scan of several pages");

    [Fact]
    public void Batches_are_whole_while_dead_nodes_are_removed() =>
        MemberRuns.BatchRemovals.MustHold(4, "given up while ranges move", "batch replayed");

    /// <summary>With so many removals, the nodes are seldom all whole, so the loss rule decides when a disk is wiped.</summary>
    [Fact]
    public void Raft_groups_keep_working_while_dead_members_are_removed() =>
        (MemberRuns.LeaderRemovals with
        {
            Span = Short,
            Faults = MemberRuns.LeaderRemovals.Faults with { Remove = 24, Join = 12, Leave = 16, LoseStore = 16, AsksLossRule = true },
        }).MustHold(1, "given up while another is removed", "given up while another joins", "log Seated");

    [Fact]
    public void A_removed_node_and_a_stale_member_do_not_form_a_quorum() =>
        new RemovedNodeRun().MustHold(10, "quorum without the witness refused");

    [Fact]
    public void Hints_outlive_the_node_that_keeps_them() => MemberRuns.Hints.MustHold(3, "fault: joined", "fault: asked");

    [Fact]
    public void Rows_that_were_deleted_stay_deleted_while_ranges_move() =>
        MemberRuns.DeletedRows.MustHold(2, "fault: joined", "fault: asked");

    [Fact]
    [Quick]
    public void Dropped_tables_come_back_whole_though_ranges_have_moved() =>
        MemberRuns.Undrops.MustHold(2, "fault: joined", "fault: asked");

    [Fact]
    public void Conditional_writes_are_in_one_order_while_ranges_move() =>
        MemberRuns.Paxos.MustHold(2, "fault: joined", "fault: asked");

    [Fact]
    public void Raft_groups_keep_working_while_their_members_change() =>
        MemberRuns.Leaders.MustHold(3, "fault: joined", "fault: asked", "log Seated", "log Left");

    [Fact]
    public void Raft_groups_keep_working_while_they_split() =>
        MemberRuns.DividedLeaders.MustHold(3, "fault: joined", "log Divided", "log Seated");

    [Fact]
    [Long]
    public void No_write_fails_or_waits_for_half_a_second_while_groups_are_divided_and_move() =>
        MemberRuns.SteadyLeaders.MustSucceed(2, 500);

    [Fact]
    public void Counters_count_once_while_ranges_move() => MemberRuns.Counters.MustHold(2, "fault: joined");

    [Fact]
    public void Batches_are_whole_while_ranges_move() => MemberRuns.Batches.MustHold(2, "fault: joined");
}
