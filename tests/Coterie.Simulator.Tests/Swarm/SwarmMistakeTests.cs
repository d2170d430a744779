using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Swarm;
using Coterie.Simulator.Tests.Runs;
using Coterie.Storage;

namespace Coterie.Simulator.Tests.Swarm;

/// <summary>
/// Tests that swarm runs find the ways in which version 0.11.0 lost writes, and that the workloads which only the swarm runs can fail.
/// Each test tries only the seeds whose plans have the features, faults and layouts that it names.
/// </summary>
public sealed class SwarmMistakeTests
{
    [Fact]
    public void A_far_commit_that_enters_the_local_order_is_found() =>
        new SwarmRun { Cluster = new() { Tampering = static target => new FrameTampering(FarCommits.EnterTheLocalOrder(target)) } }
            .MustBeFound(
                [Feature.LocalSerial, Layout.TwoDatacenters, Layout.ClientsEverywhere],
                1500,
                "LocalSerial: key",
                "LocalSerial: the row");

    [Fact]
    public void An_old_disk_that_goes_unnoticed_is_found() => new SwarmRun { Cluster = new() { NoticesOldDisks = false } }
        .MustBeFound([Feature.SweptRows, FaultKind.OldDisk, Layout.OneDatacenter, Layout.ThreeCopies], 1500, "brings back");

    [Fact]
    public void A_rollback_that_is_not_recorded_is_found() =>
        new SwarmRun { IsPastOnly = true, Cluster = new() { NoticesRollbacks = false } }
            .MustBeFound(new SwarmRun { IsPastOnly = true }, 100, "has a healthy store, but");

    [Fact]
    public void An_earlier_copy_that_stays_in_service_is_found() =>
        new SwarmRun { IsPastOnly = true, Cluster = new() { NoticesOldDisks = false } }
            .MustBeFound(new SwarmRun { IsPastOnly = true }, 100, "whose store is Old,");

    [Fact]
    public void Rows_that_move_without_their_timestamp_ceiling_are_found() =>
        new SwarmRun { Cluster = new() { Tampering = static _ => UncarriedCeilings.Tampering() } }.MustBeFound(
            [Feature.ServerTimestamps, FaultKind.Leave, Layout.OneDatacenter, Layout.OneCopy, Layout.ClocksApart],
            3000,
            "one of the nodes stamped");

    [Fact]
    public void A_leave_that_drops_hints_is_found() => new SwarmRun { Plant = EarlyDeparture.Plant }.MustBeFound(
        [Feature.WritesAtAny, FaultKind.InterruptedLeave, Layout.DatacenterWithoutCopies, Layout.OneCopy, Layout.WithHints],
        10_000,
        "is gone, which was acknowledged");

    [Fact]
    public void A_record_whose_row_a_majority_lacks_is_found() =>
        new SwarmRun { Cluster = new() { FeedCoordinators = RecordsBeforeRows.Plant } }.MustBeFound(
            [Feature.Projection, Layout.OneDatacenter, Layout.ThreeCopies, Layout.WithoutHints],
            3000,
            "a later read at QUORUM lacks it");

    [Fact]
    public void A_changed_table_that_lacks_rows_is_found() =>
        new SwarmRun { Cluster = new() { Engine = static engine => new DroppedWrites(engine, StorageArea.Data) } }
            .MustBeFound([Feature.TableChanges, Layout.OneDatacenter, Layout.OneCopy], 500, "lacks the acknowledged row");

    [Fact]
    public void A_search_that_misses_indexed_rows_is_found() =>
        new SwarmRun { Cluster = new() { Engine = static engine => new DroppedWrites(engine, StorageArea.Indexes) } }
            .MustBeFound([Feature.IndexedRows, Layout.OneDatacenter], 500, "misses insert");
}
