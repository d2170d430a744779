using Coterie.Host.Start;
using Coterie.Storage.Writer;

namespace Coterie.Host.Tests;

/// <summary>Tests how a node detects whether the previous run in its data directory may have lost unsynced writes.</summary>
public sealed class SyncMarkFileTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("coterie-mark-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(SyncMode.Periodic)]
    [InlineData(SyncMode.None)]
    public void A_machine_crash_counts_as_data_loss_and_a_killed_process_does_not(SyncMode mode)
    {
        Assert.False(RunOn("first", mode));
        Assert.False(RunOn("first", mode));
        Assert.True(RunOn("second", mode));
        Assert.False(RunOn("second", mode));
    }

    [Fact]
    public void Syncing_every_write_reports_no_loss_and_writes_no_marker()
    {
        Assert.False(RunOn("first", SyncMode.Group));
        Assert.Empty(Directory.EnumerateFiles(_directory, "coterie.*"));
        Assert.False(RunOn("second", SyncMode.Group));
    }

    [Fact]
    public void Loss_depends_on_the_previous_runs_sync_mode_not_the_new_one()
    {
        RunOn("first", SyncMode.Periodic);
        Assert.True(RunOn("second", SyncMode.Group));
        Assert.False(RunOn("third", SyncMode.Periodic));
    }

    [Fact]
    public void An_empty_boot_id_is_refused()
    {
        Assert.Throws<IOException>(() => RunOn(" \n", SyncMode.Periodic));
        Assert.False(RunOn("", SyncMode.Group));
    }

    [Fact]
    public void After_a_clean_stop_nothing_is_lost()
    {
        RunOn("first", SyncMode.Periodic, mark => mark.Stopped(isStoreWhole: true));
        Assert.False(RunOn("second", SyncMode.Periodic));
    }

    [Fact]
    public void After_a_sync_that_failed_something_may_be_lost_though_the_machine_is_still_up()
    {
        RunOn("first", SyncMode.Periodic, mark => mark.Stopped(isStoreWhole: false));
        Assert.True(RunOn("first", SyncMode.Periodic));
    }

    /// <summary>The store records lost writes only once the node has started, so the marker file must still show the loss after an interrupted start.</summary>
    [Fact]
    public void A_loss_is_remembered_until_the_node_has_started()
    {
        RunOn("first", SyncMode.Periodic);
        Assert.True(On("second").Begin(SyncMode.Periodic));
        var stopped = On("second");
        Assert.True(stopped.Begin(SyncMode.Periodic));
        stopped.Stopped(isStoreWhole: true);
        Assert.True(RunOn("second", SyncMode.Periodic));
        Assert.False(RunOn("second", SyncMode.Periodic));
    }

    [Fact]
    public void An_unreadable_marker_counts_as_a_loss()
    {
        File.WriteAllText(Path.Combine(_directory, "coterie.unsynced"), "{");
        Assert.True(RunOn("first", SyncMode.Group));
        Assert.False(RunOn("first", SyncMode.Group));
    }

    /// <summary>Simulates one run of a node. The node is killed unless <c>end</c> stops it.</summary>
    /// <returns>True if the node concluded at startup that writes were lost.</returns>
    private bool RunOn(string boot, SyncMode mode, Action<SyncMarkFile>? end = null)
    {
        var mark = On(boot);
        var hasLost = mark.Begin(mode);
        mark.Started(mode);
        end?.Invoke(mark);
        return hasLost;
    }

    private SyncMarkFile On(string boot)
    {
        var bootIdFile = Path.Combine(_directory, "boot_id");
        File.WriteAllText(bootIdFile, boot + "\n");
        return new SyncMarkFile(Path.Combine(_directory, "coterie.unsynced"), bootIdFile);
    }
}
