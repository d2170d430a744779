using Coterie.Backups;
using Coterie.Backups.Catalog;
using Coterie.Backups.Writing;
using static Coterie.Host.Tests.Backups.BackupRig;

namespace Coterie.Host.Tests.Backups;

/// <summary>When a backup is due, which ones stay, and which one a restore chooses.</summary>
public sealed class ScheduleRulesTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Retention Rule = new(ClusterId, BackupKind.Scheduled, Latest: 24, Daily: 30);

    private readonly List<BackupManifest> _backups = [];

    [Fact]
    public void The_latest_backups_stay_and_the_last_of_each_day()
    {
        RunHourly(Start, 40 * 24);

        Assert.Equal(
            Enumerable.Range(0, 24).Concat(Enumerable.Range(1, 29).Select(static day => 24 * day)),
            _backups.Select(backup => (int)(_backups[0].Began - backup.Began).TotalHours));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(-10)]
    public void A_clock_that_is_years_off_expires_no_more_than_a_right_one(int years)
    {
        RunHourly(Start, 40 * 24);
        var before = _backups.ToList();

        RunHourly(Start.AddYears(years), 1);

        Assert.Equal([before[23], before[^1]], before.Except(_backups));
    }

    [Fact]
    public void Months_of_incomplete_backups_expire_no_complete_one_and_do_not_pile_up()
    {
        RunHourly(Start, 48);
        var before = _backups.ToList();

        RunHourly(Start.AddDays(2), 60 * 24, complete: false);

        Assert.Equal(before, _backups.Skip(Rule.Latest));
    }

    [Fact]
    public void Backups_of_other_kinds_and_clusters_never_expire()
    {
        var old = Manifest("old", Start);
        BackupManifest[] others =
            [old with { Kind = BackupKind.Manual }, old with { Kind = BackupKind.Table }, old with { Cluster = "other" }];
        _backups.AddRange(others);

        RunHourly(Start, 100);

        Assert.Equal(others, _backups.TakeLast(3));
    }

    [Theory]
    [InlineData(600, true, 0, 3_000)]
    [InlineData(3_600, true, 0, 0)]
    [InlineData(3_600, true, 2, 4)]
    [InlineData(60, false, 0, 240)]
    [InlineData(-86_400, true, 0, 0)]
    public void An_hourly_backup_is_due_by_the_last_one_and_the_rank(int age, bool complete, int rank, int left) => Assert.Equal(
        left, BackupSchedule.TimeLeft(Manifest("a", Start, complete), Start.AddSeconds(age), TimeSpan.FromHours(1), rank).TotalSeconds);

    [Fact]
    public void A_restore_chooses_the_last_complete_backup_that_ended_before_the_time()
    {
        BackupManifest[] backups =
            [Manifest("c", Start.AddHours(2), complete: false), Manifest("b", Start.AddHours(1)), Manifest("a", Start)];
        var source = new BackupSource(new BackupCatalog(new MemoryBucket(TimeProvider.System)), backups, IsNamed: false);

        Assert.Equal("b", source.Choose().Name);
        Assert.Equal("b", source.Choose(at: Start.AddDays(1)).Name);
        Assert.Equal("a", source.Choose(at: backups[1].Began.AddSeconds(1)).Name);
        Assert.Throws<BackupException>(() => source.Choose(at: Start));
    }

    [Fact]
    public async Task A_backup_by_a_clone_does_not_count_as_fresh_and_stops_all_purges()
    {
        using var rig = new BackupRig();
        var known = new KnownBackups(BackupOptions.Default with { To = rig.Bucket.Address }, rig.Time);
        await ListAsync(known, rig);

        // An older backup of this node appears after the first listing, as on a network share that was mounted late.
        await rig.Catalog.CommitAsync(Manifest("before", rig.Time.GetUtcNow().AddHours(-1), node: rig.NodeId), CancellationToken.None);
        known.Writing("own");
        await rig.BackUpAsync("own", 9, 1);
        await ListAsync(known, rig);

        await rig.BackUpAsync("clones", 9, 2);
        await Assert.ThrowsAsync<BackupException>(() => ListAsync(known, rig));
        Assert.Equal("own", known.Last);
        await Assert.ThrowsAsync<BackupException>(() => rig.BackUpAsync("next", 1, 2));
        Assert.Empty(await rig.VerifyAsync("own"));
    }

    [Fact]
    public async Task The_incomplete_backup_of_an_isolated_node_does_not_postpone_the_others()
    {
        using var rig = new BackupRig();
        var known = new KnownBackups(BackupOptions.Default with { To = rig.Bucket.Address }, rig.Time);
        await rig.Catalog.CommitAsync(Manifest("whole", Start), CancellationToken.None);
        await rig.Catalog.CommitAsync(Manifest("alone", Start.AddHours(1), complete: false, node: "other"), CancellationToken.None);

        await ListAsync(known, rig);

        Assert.Equal("whole", known.LastScheduled!.Name);
    }

    [Theory]
    [InlineData(false, "older")]
    [InlineData(true, "newest")]
    public async Task A_deleted_last_backup_gives_way_to_the_latest_complete_one_of_its_cluster(bool endsMeanwhile, string expected)
    {
        using var rig = new BackupRig();
        var known = new KnownBackups(BackupOptions.Default with { To = rig.Bucket.Address }, rig.Time);
        await rig.Catalog.CommitAsync(Manifest("older", Start), CancellationToken.None);
        await rig.Catalog.CommitAsync(Manifest("incomplete", Start.AddHours(1), complete: false), CancellationToken.None);
        await rig.Catalog.CommitAsync(Manifest("foreign", Start.AddHours(2)) with { Cluster = "other" }, CancellationToken.None);
        known.Committed(rig.Bucket.Address, Manifest("deleted", Start.AddHours(3)));
        rig.Bucket.Before = (verb, _) =>
        {
            if (endsMeanwhile && verb == "list")
            {
                known.Committed(rig.Bucket.Address, Manifest("newest", Start.AddHours(4)));
            }

            return Task.CompletedTask;
        };

        await known.CheckLastAsync(_ => rig.Catalog, CancellationToken.None);

        Assert.Equal(expected, known.Last);
    }

    private static async Task ListAsync(KnownBackups known, BackupRig rig) =>
        await known.ListAsync(rig.Catalog, ClusterId, rig.NodeId, CancellationToken.None);

    private void RunHourly(DateTimeOffset first, int count, bool complete = true)
    {
        foreach (var began in Enumerable.Range(0, count).Select(hour => first.AddHours(hour)))
        {
            _backups.Insert(0, Manifest(BackupSource.Describe(began), began, complete));
            _backups.RemoveAll(Rule.Expired(_backups).ToList().Contains);
        }
    }
}
