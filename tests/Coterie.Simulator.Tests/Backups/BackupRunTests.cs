using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>Scheduled backups, purges and restores in whole clusters under faults.</summary>
public sealed class BackupRunTests
{
    private const string Restored = "a backup was restored";

    private static readonly BackupRestoreRun Run = new();

    [Fact]
    public void A_complete_backup_restores_into_a_cluster_of_another_size() => Run.MustHold(10, Restored);

    [Fact]
    [Long]
    public void A_backup_that_has_lost_objects_is_restored_whole_or_refused() =>
        (Run with { LosesObjects = true }).MustHold(10, Restored);

    [Fact]
    [Long]
    public void A_backup_that_was_taken_while_ranges_moved_restores() => BackupRestoreRun.Members.MustHold(10, Restored);

    [Fact]
    [Long]
    public void A_part_without_its_stamp_ceilings_is_found() =>
        (Run with { Mistake = static own => own with { Replica = BackupMistakes.CeilingsAreLost } })
        .MustBeFound(Run, 5, "hides a later delete");

    [Fact]
    [Long]
    public void A_purge_of_files_that_later_backups_share_is_found() =>
        (Run with { Mistake = static own => own with { Store = BucketMistakes.SharedFilesArePurged } })
        .MustBeFound(Run, 5, "does not restore");
}
