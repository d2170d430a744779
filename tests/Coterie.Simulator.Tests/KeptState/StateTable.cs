using Coterie.Simulator.Tests.Backups;
using Coterie.Simulator.Tests.Counters;
using Coterie.Simulator.Tests.Feeds;
using Coterie.Simulator.Tests.Leaders;
using Coterie.Simulator.Tests.Losses;
using Coterie.Simulator.Tests.Members;
using Coterie.Simulator.Tests.Paxos;
using Coterie.Simulator.Tests.Recovery;
using static Coterie.Simulator.Tests.KeptState.Cell;
using static Coterie.Simulator.Tests.KeptState.ClusterEvent;

namespace Coterie.Simulator.Tests.KeptState;

/// <summary>The kinds of state that a node keeps beside the rows.</summary>
public enum State
{
    Floors,
    Ceilings,
    PaxosState,
    RaftState,
    MetadataVotes,
    CounterSums,
    Hints,
    Batches,
    PendingFeedRows,
}

/// <summary>The events that move rows, lose them or take them back. <see cref="EventScript"/> makes each happen.</summary>
public enum ClusterEvent
{
    /// <summary>A member starts with an empty disk.</summary>
    LostStore,

    /// <summary>A member loses power, and with it the writes that it had acknowledged but not synced.</summary>
    LostTail,

    /// <summary>A member starts from an earlier copy of its disk, with <c>AcceptOldDisk</c>.</summary>
    AcceptedOldDisk,

    Join,
    Leave,

    /// <summary>A dead member is removed.</summary>
    Removal,

    /// <summary>A backup replaces the tables.</summary>
    Restore,

    /// <summary>All nodes return to their snapshots.</summary>
    Rollback,

    /// <summary>So many disks are lost that no majority is left, and the operator continues without them.</summary>
    Takeover,
}

/// <summary>
/// What becomes of each kind of <see cref="State"/> in each <see cref="ClusterEvent"/>, and the test that shows it.
/// <see cref="StateTableTests"/> fails until every cell is filled.
/// </summary>
public static class StateTable
{
    internal static Dictionary<(State State, ClusterEvent Event), Cell> Cells { get; } = new()
    {
        [(State.Floors, LostStore)] = Scripted("The first exchange sets one above the horizon. Until then only the age of a write counts."),
        [(State.Floors, LostTail)] = Scripted("They are synced before anything relies on them."),
        [(State.Floors, AcceptedOldDisk)] = Scripted("Exchanges raise them. Deleted rows that the disk still has may return."),
        [(State.Floors, Join)] = Scripted("A new replica's first exchange sets one above the horizon."),
        [(State.Floors, Leave)] = Scripted("A new replica's first exchange sets one above the horizon."),
        [(State.Floors, Removal)] = Scripted("A new replica's first exchange sets one above the horizon."),
        [(State.Floors, Restore)] = Scripted("A restored table needs none: earlier writes name the storage of the table that it replaces."),
        [(State.Floors, Rollback)] = Scripted("They go back with the rows."),
        [(State.Floors, Takeover)] = Scripted("As with a lost store."),

        [(State.Ceilings, LostStore)] = Tested<MovedTimestampTests>(
            "They are fetched before the node serves.",
            static t => t.A_node_that_has_lost_its_disk_knows_the_ceilings_before_it_has_the_rows),
        [(State.Ceilings, LostTail)] = Scripted("The node has them again when it is complete."),
        [(State.Ceilings, AcceptedOldDisk)] = Tested<AcceptedDiskTests, bool>(
            "They are fetched before the node serves.", static t => t.It_knows_the_ceilings_before_it_serves),
        [(State.Ceilings, Join)] = Tested<MovedTimestampTests>(
            "Copied rows bring their source's ceiling.", static t => t.A_ceiling_far_ahead_stays_with_its_table),
        [(State.Ceilings, Leave)] = Tested<MovedTimestampTests, bool>(
            "Copied rows bring their source's ceiling.", static t => t.A_later_write_wins_after_a_leave_with_one_copy),
        [(State.Ceilings, Removal)] = Scripted("Copied rows bring their source's ceiling."),
        [(State.Ceilings, Restore)] = Scripted("The backup records them, and the restore raises them before it sends rows."),
        [(State.Ceilings, Rollback)] = Scripted("They go back with the rows."),
        [(State.Ceilings, Takeover)] = Scripted("They are fetched from the survivors."),

        [(State.PaxosState, LostStore)] = Tested<PaxosTests>(
            "It is fetched from all other replicas before it is used.", static t => t.Replicas_that_lost_their_disks_break_no_promise),
        [(State.PaxosState, LostTail)] = Tested<PaxosTests>(
            "Promises and accepts are synced in every mode.", static t => t.Replicas_that_lost_unsynced_rows_break_no_promise),
        [(State.PaxosState, AcceptedOldDisk)] = Tested<AcceptedDiskTests>(
            "That of all other replicas is added before it is used.", static t => t.It_learns_the_Paxos_state_that_it_has_forgotten),
        [(State.PaxosState, Join)] = Tested<MemberTests>(
            "Pending writes are finished before the old replicas go.", static t => t.Conditional_writes_are_in_one_order_while_ranges_move),
        [(State.PaxosState, Leave)] = Tested<MemberTests>(
            "Pending writes are finished before the old replicas go.", static t => t.Conditional_writes_are_in_one_order_while_ranges_move),
        [(State.PaxosState, Removal)] = Scripted("The remaining replicas finish the pending writes."),
        [(State.PaxosState, Restore)] = Scripted("The backup waits for the pending writes. The restored table starts without state."),
        [(State.PaxosState, Rollback)] = Scripted("It goes back with the rows, and the pending writes are finished."),
        [(State.PaxosState, Takeover)] = Scripted("It is fetched from the survivors, which finish the pending writes."),

        [(State.RaftState, LostStore)] = Tested<LeaderTests>(
            "The member does not vote until it has caught up.",
            static t => t.Members_that_lost_their_disks_come_back_without_a_promise_broken),
        [(State.RaftState, LostTail)] = Tested<LostMajorityTests>(
            "As with a lost store. If most members are affected, a takeover continues from their logs.",
            static t => t.Members_that_all_lost_their_unsynced_writes_continue_from_their_logs),
        [(State.RaftState, AcceptedOldDisk)] = Tested<AcceptedDiskTests>(
            "The member does not vote until it has caught up.", static t => t.It_does_not_help_a_lagging_Raft_member_to_be_elected),
        [(State.RaftState, Join)] = Tested<MemberTests>(
            "A new member catches up before it votes.", static t => t.Raft_groups_keep_working_while_their_members_change),
        [(State.RaftState, Leave)] = Tested<MemberTests>(
            "The successor votes before the member goes.", static t => t.Raft_groups_keep_working_while_their_members_change),
        [(State.RaftState, Removal)] = Tested<MemberTests>(
            "The remaining majority replaces the member.", static t => t.Raft_groups_keep_working_while_dead_members_are_removed),
        [(State.RaftState, Restore)] = Tested<CompleteBackupTests, bool>(
            "The backup waits until committed entries are rows. Logs are not restored.",
            static t => t.A_write_is_missing_unless_each_part_waits_for_the_committed_ones),
        [(State.RaftState, Rollback)] = Tested<RolledBackMemberTests, int>(
            "It goes back with the rows. A member whose snapshot is later than the majority's drops its log.",
            static t => t.A_member_with_a_later_snapshot_than_the_majority_drops_its_log),
        [(State.RaftState, Takeover)] = Tested<LostMajorityTests>(
            "Each group restarts from its best surviving log.", static t => t.Two_emptied_members_of_three_continue_from_the_third),

        [(State.MetadataVotes, LostStore)] = Tested<LostStoreTests>(
            "The voter abstains until the others have recorded the loss.",
            static t => t.Voters_that_lose_their_stores_lose_no_acknowledged_change),
        [(State.MetadataVotes, LostTail)] = Tested<StateScriptTests>(
            "They are synced in every mode.", static t => t.A_change_of_the_schema_survives_a_power_cut_on_all_nodes),
        [(State.MetadataVotes, AcceptedOldDisk)] = Tested<AcceptedDiskTests>(
            "The voter abstains until the others have recorded the loss.",
            static t => t.It_does_not_vote_again_on_an_epoch_that_it_has_helped_to_decide),
        [(State.MetadataVotes, Join)] = Scripted("A vote is for one entry, so a new voter needs none of the earlier ones."),
        [(State.MetadataVotes, Leave)] = Scripted("An entry changes the voters, and the new set decides the next."),
        [(State.MetadataVotes, Removal)] = Scripted("An entry changes the voters, and the new set decides the next."),
        [(State.MetadataVotes, Restore)] = Unaffected("A restore reads no votes. It changes the schema by ordinary entries."),
        [(State.MetadataVotes, Rollback)] = Scripted("All voters forget the same votes, and decide those epochs again."),
        [(State.MetadataVotes, Takeover)] = Scripted("All remaining members agree on an entry that skips the undecided epochs."),

        [(State.CounterSums, LostStore)] = Tested<CounterTests>(
            "The replica counts under a new identity. Its old sums return as rows.", static t => t.Lost_stores_lose_no_count),
        [(State.CounterSums, LostTail)] = Tested<CounterTests>(
            "The replica counts under a new identity.", static t => t.Lost_writes_lose_no_count),
        [(State.CounterSums, AcceptedOldDisk)] = Scripted("The replica counts under a new identity. Repair brings its later sums."),
        [(State.CounterSums, Join)] = Tested<MemberTests>(
            "They move as rows. A new replica has its own identity.", static t => t.Counters_count_once_while_ranges_move),
        [(State.CounterSums, Leave)] = Scripted("They move as rows, and still count."),
        [(State.CounterSums, Removal)] = Scripted("The other replicas have them as rows, and they still count."),
        [(State.CounterSums, Restore)] = Scripted("Each counter becomes one sum, under an identity that no node counts with."),
        [(State.CounterSums, Rollback)] = Scripted("They go back with the rows, and each replica continues its own."),
        [(State.CounterSums, Takeover)] = Scripted("The emptied replicas count under new identities."),

        [(State.Hints, LostStore)] = Scripted("Those for the node are delivered. Those on it are lost, and repair makes up for them."),
        [(State.Hints, LostTail)] = Scripted("Those for the node are delivered. Its latest own ones are lost like other writes."),
        [(State.Hints, AcceptedOldDisk)] = Scripted("Those on the disk are delivered."),
        [(State.Hints, Join)] = Scripted("Those for an outgoing replica reach its successor."),
        [(State.Hints, Leave)] = Tested<DepartureTests, bool>(
            "The node stays until other members have them.", static t => t.A_leaving_node_that_is_down_for_a_while_loses_no_write_at_ANY),
        [(State.Hints, Removal)] = Scripted("Those for the node go to the new replicas. Those on it are lost."),
        [(State.Hints, Restore)] = Unaffected("A backup has none, as docs/guide/backups.md says. Earlier ones name the replaced table."),
        [(State.Hints, Rollback)] = Scripted("Those in the snapshots are delivered."),
        [(State.Hints, Takeover)] = Scripted("Those on the survivors are delivered. The command warns that the others are lost."),

        [(State.Batches, LostStore)] = Scripted("The second node that has saved the batch completes it."),
        [(State.Batches, LostTail)] = Scripted("The second node that has saved the batch completes it."),
        [(State.Batches, AcceptedOldDisk)] = Scripted("Those on the disk are completed."),
        [(State.Batches, Join)] = Scripted("They are completed on the new replicas."),
        [(State.Batches, Leave)] = Tested<DepartureTests>(
            "The node stays until other members have them.", static t => t.Batches_of_a_leaving_coordinator_are_applied_in_full),
        [(State.Batches, Removal)] = Scripted("The second node that has saved the batch completes it."),
        [(State.Batches, Restore)] = Unaffected("A backup has none. It can hold part of a batch, as docs/guide/backups.md says."),
        [(State.Batches, Rollback)] = Scripted("Those in the snapshots are completed."),
        [(State.Batches, Takeover)] = Scripted("Those on the survivors are completed."),

        [(State.PendingFeedRows, LostStore)] = Scripted("They are rows, so repair brings them back."),
        [(State.PendingFeedRows, LostTail)] = Scripted("They are lost only with their writes, and repair brings both back."),
        [(State.PendingFeedRows, AcceptedOldDisk)] = Scripted("They are rows, so repair brings the later ones."),
        [(State.PendingFeedRows, Join)] = Scripted("They move as rows."),
        [(State.PendingFeedRows, Leave)] = Tested<FeedRowTests, bool>(
            "They move as rows. Those that come too late for that are handed over as batches.",
            static t => t.A_row_from_a_leaving_node_that_restarts_at_the_end_gets_its_record),
        [(State.PendingFeedRows, Removal)] = Scripted("The remaining replicas have them as rows."),
        [(State.PendingFeedRows, Restore)] = Scripted("They are not restored. The new feed begins after the last restored row."),
        [(State.PendingFeedRows, Rollback)] = Scripted("None stays pending. The feed gets a break, and its readers rebuild."),
        [(State.PendingFeedRows, Takeover)] = Scripted("The survivors have them as rows."),
    };

    /// <summary>The events through which <see cref="StateScriptTests"/> takes this state, and whether its table is dropped.</summary>
    /// <remarks>Dropped tables are tried in the long tier, except in events that go back to a copy: scripts write after the copy.</remarks>
    public static TheoryData<ClusterEvent, bool> ScriptedFor(State state)
    {
        var cases = new TheoryData<ClusterEvent, bool>();
        foreach (var (_, happening) in Cells.Keys.Where(key => key.State == state && Cells[key].IsScripted))
        {
            cases.Add(happening, false);
            if (Tier.IsLong && happening is not (AcceptedOldDisk or Restore or Rollback))
            {
                cases.Add(happening, true);
            }
        }

        return cases;
    }
}
