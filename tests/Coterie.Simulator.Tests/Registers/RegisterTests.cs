using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>Checks the guarantees of docs/consistency.md for a single cell, in clusters under faults.</summary>
public sealed class RegisterTests
{
    [Fact]
    public void Without_faults_every_request_succeeds_and_registers_are_linearizable()
    {
        var run = new RegisterRun
        {
            Cluster = new() { ClockOffsetMax = TimeSpan.Zero },
            Faults = FaultOptions.None,
            Rule = RegisterRule.Full,
            Span = TimeSpan.FromSeconds(10),
        };
        run.MustSucceed(5, 500);
    }

    [Fact]
    [Quick]
    public void With_timestamps_in_order_registers_are_linearizable_under_faults() =>
        RegisterRuns.InOrder.MustHold(40, Situations.OfFaults);

    [Fact]
    public void Register_guarantees_hold_with_authentication() =>
        RegisterRuns.LoggedIn.MustHold(10);

    [Fact]
    public void With_clock_skew_reads_are_never_older_than_writes_already_in_effect() =>
        RegisterRuns.ClocksApart.MustHold(20);

    [Fact]
    public void With_equal_timestamps_the_larger_value_wins_everywhere() =>
        RegisterRuns.EqualTimestamps.MustHold(10);

    [Fact]
    public void With_the_servers_timestamps_the_later_write_wins_whatever_the_clocks_say() =>
        RegisterRuns.ServerTimestamps.MustHold(20, "repair failed");

    [Fact]
    public void A_nodes_timestamps_rise_without_help_from_replicas() =>
        RegisterRuns.ServerTimestampsAlone.MustHold(5);

    [Fact]
    public void Without_read_repair_every_acknowledged_write_is_seen() =>
        RegisterRuns.NoRepair.MustHold(15);

    [Fact]
    public void With_async_read_repair_every_acknowledged_write_is_seen() =>
        RegisterRuns.RepairBehind.MustHold(10);

    [Fact]
    public void Read_one_write_all_sees_every_acknowledged_write() =>
        RegisterRuns.ReadOneWriteAll.MustHold(10);

    [Fact]
    public void Read_all_write_one_is_linearizable() =>
        RegisterRuns.ReadAllWriteOne.MustHold(10);

    [Fact]
    public void Read_one_write_one_returns_only_written_values() =>
        RegisterRuns.OneAndOne.MustHold(10);

    [Fact]
    public void Without_waiting_for_syncs_one_machine_loss_per_interval_loses_no_acknowledged_write() =>
        RegisterRuns.Unsynced.MustHold(15, "crash lost unsynced batches", "start after unsynced writes were lost");

    [Fact]
    public void Five_nodes_with_three_replicas_are_linearizable() =>
        RegisterRuns.FiveNodesThreeReplicas.MustHold(10);

    [Fact]
    public void Five_replicas_read_four_write_two_are_linearizable() =>
        RegisterRuns.FiveReplicasReadFour.MustHold(10);

    [Fact]
    public void Five_replicas_read_two_write_four_see_every_acknowledged_write() =>
        RegisterRuns.FiveReplicasReadTwo.MustHold(10);
}
