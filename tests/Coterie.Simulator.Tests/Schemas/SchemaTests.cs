using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Schemas;

/// <summary>Tests cluster metadata: changes have one order, no acknowledged change is lost, and absent nodes catch up.</summary>
public sealed class SchemaTests
{
    private static readonly SchemaRun Faulty = new();

    [Fact]
    public void Without_faults_all_changes_succeed_and_new_tables_are_writable_at_once_through_other_nodes() =>
        new SchemaRun { Faults = FaultOptions.None, WritesAtOnce = true, Span = TimeSpan.FromSeconds(10) }
            .MustHold(5);

    [Fact]
    [Quick]
    public void Under_faults_no_acknowledged_change_is_lost_and_all_nodes_agree() =>
        Faulty.MustHold(20, "name fought for and lost", "request held for an epoch");

    [Fact]
    public void A_node_behind_the_log_installs_a_snapshot_and_proposes_nothing_twice() =>
        SchemaRun.ShortLogs.MustHold(15, "log SnapshotTaken");

    [Fact]
    public void Five_nodes_agree_under_faults() =>
        new SchemaRun { Cluster = new() { Nodes = 5 } }.MustHold(10);

    [Fact]
    public void A_node_without_a_majority_of_voters_refuses_changes_in_time_and_serves_what_it_can() =>
        new CutOffRun(IsDown: false).MustHold(10);

    [Fact]
    [Quick]
    public void Members_that_take_over_from_voters_that_are_gone_agree_and_lose_no_acknowledged_change() =>
        new TakeOverRun().MustHold(10, "fault: killed while others took over");

    [Fact]
    public void Voters_that_come_back_while_others_take_over_do_not_make_two_clusters_of_one() =>
        new TakeOverRun { TheyReturn = true }.MustHold(10, "fault: back while others took over");

    [Fact]
    public void A_node_that_was_down_catches_up() =>
        new CutOffRun(IsDown: true).MustHold(10);

    [Fact]
    [Quick]
    public void Data_of_a_dropped_column_never_reappears() =>
        new DroppedColumnRun().MustHold(10);

    [Fact]
    public void An_acceptor_that_forgets_its_promise_is_found() =>
        (Faulty with { Cluster = new() { Engine = static engine => new ForgetfulEngine(engine, "metadata/paxos/") } })
            .MustBeFound(Faulty, 10, "stopped itself", "is lost", "metadata differ", "there again", "were acknowledged");

    /// <summary>Any later change lets a node catch up, so changes are rare here, and links stay cut for long.</summary>
    [Fact]
    public void Messages_without_their_epoch_are_found()
    {
        var run = new SchemaRun { Faults = FaultOptions.None with { Cut = 6, CutOneWay = 3, Repair = 1 }, Workload = new() { ThinkTime = TimeSpan.FromSeconds(8) } };
        (run with { Cluster = new() { Tampering = static _ => FrameMistakes.EpochsAreOmitted() } }).MustBeFound(run, 20, "metadata differ", "a write to");
    }
}
