using Coterie.Backups;
using Coterie.Backups.Catalog;
using Coterie.Host.Start;
using Coterie.Processes.Fixtures;
using static Coterie.Host.Tests.Backups.BackupRig;

namespace Coterie.Host.Tests.Backups;

/// <summary>Uploads, purges and checks in a bucket, with failures and races at each of its operations.</summary>
public sealed class BucketBackupTests : IDisposable
{
    private readonly BackupRig _rig = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _rig.Dispose();

    [Fact]
    public async Task A_file_with_rows_is_uploaded_once_and_deleted_with_its_last_backup()
    {
        await _rig.BackUpAsync("a", 2, 1, 2, 100);
        var again = await _rig.BackUpAsync("b", 2, 1, 2, 101);
        Assert.Equal(2 * FileBytes, again.BytesLinked);
        Assert.InRange(again.BytesCopied, 1, FileBytes / 10);

        await _rig.BackUpAsync("c", 2, 2, 3);
        Assert.Equal(3, _rig.Pooled.Count);
        Assert.Empty(await _rig.VerifyAsync("b"));

        await _rig.BackUpAsync("d", 2, 3);
        Assert.Equal(2, _rig.Pooled.Count);
        Assert.Equal([".files", "c", "d"], (await _rig.Bucket.ListFoldersAsync("", Cancel)).Order(StringComparer.Ordinal));
        Assert.Empty(await _rig.VerifyAsync("c"));
    }

    [Fact]
    public async Task An_interrupted_table_backup_is_deleted_after_a_day_but_not_one_with_a_damaged_manifest()
    {
        const string Interrupted = "01700000000000-0123abcd", Damaged = "01700000000001-0123abcd";
        await _rig.UploadAsync(Interrupted, 1);
        await _rig.UploadAsync(Damaged, 2);
        await _rig.Bucket.TryCreateAsync(BackupLayout.Manifest(Damaged), "{"u8.ToArray(), Cancel);
        await _rig.BackUpAsync("a", 9, 3);
        Assert.Equal(["a", Damaged, Interrupted], await _rig.NamesAsync());

        _rig.Time.Advance(BackupPurge.Grace);
        await _rig.BackUpAsync("b", 9, 3);

        Assert.Equal(["b", "a", Damaged], await _rig.NamesAsync());
        Assert.Equal(2, _rig.Pooled.Count);
    }

    [Fact]
    public async Task A_table_backup_that_was_found_damaged_is_not_deleted()
    {
        await _rig.UploadAsync("mine", 1);
        var manifest = BackupRig.Manifest("mine", _rig.Time.GetUtcNow(), node: _rig.NodeId) with { Kind = BackupKind.Table };
        await _rig.Catalog.CommitAsync(manifest, Cancel);
        await _rig.Catalog.SetUnusableAsync(manifest, isUnusable: true, Cancel);

        _rig.Time.Advance(2 * BackupPurge.Grace);
        await _rig.BackUpAsync("a", 1, 2);

        Assert.Equal(["a", "mine"], await _rig.NamesAsync());
    }

    [Fact]
    public async Task A_crash_at_any_operation_leaves_a_good_backup_and_no_lasting_garbage()
    {
        for (var crashAt = 0; ; crashAt++)
        {
            using var rig = new BackupRig();
            await rig.BackUpAsync("a", 1, 1, 2);
            var left = crashAt;
            rig.Bucket.Before = (_, _) => Interlocked.Decrement(ref left) < 0 ? throw new IOException("killed") : Task.CompletedTask;
            var crash = await Record.ExceptionAsync(() => rig.BackUpAsync("b", 1, 2, 3));
            rig.Bucket.Before = static (_, _) => Task.CompletedTask;
            Assert.Empty(await rig.VerifyAsync());

            rig.Time.Advance(BackupPurge.Grace);
            await rig.BackUpAsync("c", 1, 3, 4);
            Assert.Empty(await rig.VerifyAsync("c"));
            Assert.Equal([".files", "c"], (await rig.Bucket.ListFoldersAsync("", Cancel)).Order(StringComparer.Ordinal));
            Assert.Equal(2, rig.Pooled.Count);
            if (crash is null)
            {
                Assert.True(crashAt > 20);
                return;
            }
        }
    }

    [Fact]
    public async Task An_interrupted_upload_is_continued_by_the_next_backup()
    {
        _rig.Bucket.Before = (_, _) => _rig.Pooled.Count == 2 ? throw new IOException("killed") : Task.CompletedTask;
        await Assert.ThrowsAsync<IOException>(() => _rig.UploadAsync("a", 1, 2, 3));
        _rig.Bucket.Before = static (_, _) => Task.CompletedTask;
        await _rig.PurgeAsync("a", 1, files: null);

        Assert.Equal(2 * FileBytes, (await _rig.BackUpAsync("b", 1, 1, 2, 3)).BytesLinked);
    }

    [Fact]
    public async Task A_part_fails_if_a_file_is_deleted_while_it_is_written()
    {
        _rig.Bucket.Before = (_, key) =>
            key.EndsWith("/metadata", StringComparison.Ordinal) ? _rig.Bucket.DeleteAsync(_rig.Pooled, Cancel) : Task.CompletedTask;

        await Assert.ThrowsAsync<BackupException>(() => _rig.UploadAsync("a", 1));
        Assert.Empty(await _rig.NamesAsync());
    }

    /// <summary>The planted mistake is a purge that keeps only the files that backups refer to.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_late_delete_of_a_purge_never_hits_a_file_that_the_next_backup_reuses(bool isPlanted)
    {
        var upload = await _rig.UploadAsync("a", 1);
        await _rig.Pins.TryDeleteAsync(_rig.Catalog, "a", Cancel);
        var late = new TaskCompletionSource();
        var deleting = new TaskCompletionSource();
        _rig.Bucket.Before = (operation, _) => operation == "delete" && deleting.TrySetResult() ? late.Task : Task.CompletedTask;
        var purge = _rig.PurgeAsync("a", 1, isPlanted ? [] : upload.Files);
        await Task.WhenAny(purge, deleting.Task);
        deleting.TrySetResult();

        await _rig.BackUpAsync("b", 1, 1);
        late.SetResult();
        await purge;

        Assert.Equal(isPlanted, (await _rig.VerifyAsync("b")).Count > 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reader_and_a_deleter_never_both_succeed(bool readerBegins)
    {
        var outcomes = new HashSet<bool>();
        for (var step = 0; step < 16; step++)
        {
            using var rig = new BackupRig();
            await rig.BackUpAsync("a", 1, 1);
            var (left, isPinned, isDeleted) = (step, false, false);
            rig.Bucket.Before = (_, _) => left-- != 0 ? Task.CompletedTask : readerBegins ? DeleteAsync() : PinAsync();
            await (readerBegins ? PinAsync() : DeleteAsync());
            Assert.NotEqual(isPinned, isDeleted);
            left = -1;
            Assert.Equal(isPinned, await rig.Catalog.FindAsync("a", Cancel) is { Complete: true });
            outcomes.Add(isPinned);

            async Task DeleteAsync() => isDeleted = await rig.Pins.TryDeleteAsync(rig.Catalog, "a", Cancel);

            async Task PinAsync() =>
                isPinned = await Record.ExceptionAsync(() => rig.Pins.PinAsync(rig.Catalog, "a", reader: null, Cancel)) is null;
        }

        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public async Task A_reader_is_refused_wherever_a_deleter_that_has_seen_no_reader_goes_on()
    {
        for (var step = 0; step < 8; step++)
        {
            using var rig = new BackupRig();
            await rig.BackUpAsync("a", 1, 1);
            var resumed = new TaskCompletionSource();
            rig.Bucket.Before = (verb, key) => verb == "delete" && key == BackupLayout.Manifest("a") ? resumed.Task : Task.CompletedTask;
            var deleting = rig.Pins.TryDeleteAsync(rig.Catalog, "a", Cancel);
            await Until.TrueAsync("the backup is marked", async () => await rig.Catalog.FindAsync("a", Cancel) is { Complete: false });

            var left = step;
            rig.Bucket.Before = (_, _) => left-- == 0 ? ResumeAsync() : Task.CompletedTask;
            await Assert.ThrowsAsync<BackupException>(() => rig.Pins.PinAsync(rig.Catalog, "a", reader: null, Cancel));
            left = -1;
            Assert.True(await ResumeAsync());

            Task<bool> ResumeAsync()
            {
                resumed.TrySetResult();
                return deleting;
            }
        }
    }

    [Fact]
    public async Task A_deleter_that_gives_way_leaves_an_unusable_backup_unusable()
    {
        await _rig.BackUpAsync("a", 1, 1);
        var pin = await _rig.Pins.PinAsync(_rig.Catalog, "a", reader: null, Cancel);
        var marker = _rig.Bucket.Objects.Single(static one => one.Key.StartsWith(BackupLayout.Locks("a"), StringComparison.Ordinal));
        await pin!.DisposeAsync();
        var backup = (await _rig.Catalog.FindAsync("a", Cancel))!;
        await _rig.Catalog.SetUnusableAsync(backup, isUnusable: true, Cancel);

        // The reader's marker appears between the deleter's two looks.
        _rig.Bucket.Before = (verb, key) => Task.FromResult(
            verb == "put" && key == BackupLayout.UnusableMark(backup) && _rig.Bucket.Objects.TryAdd(marker.Key, marker.Value));

        Assert.False(await _rig.Pins.TryDeleteAsync(_rig.Catalog, "a", Cancel));
        Assert.False((await _rig.Catalog.FindAsync("a", Cancel))!.Complete);
    }

    [Fact]
    public async Task A_backup_can_be_read_while_it_is_listed_as_complete_wherever_its_deleter_has_died()
    {
        var outcomes = new HashSet<bool>();
        for (var step = 0; step < 16; step++)
        {
            using var rig = new BackupRig();
            await rig.BackUpAsync("a", 1, 1);
            var left = step;
            rig.Bucket.Before = (_, _) => left-- > 0 ? Task.CompletedTask : Task.FromException(new IOException("the deleter is dead"));
            await Record.ExceptionAsync(() => rig.Pins.TryDeleteAsync(rig.Catalog, "a", Cancel));
            left = int.MaxValue;

            var isComplete = (await rig.Catalog.ListAsync(Cancel)).Any(backup => backup.Complete);
            Assert.Equal(isComplete, await Record.ExceptionAsync(() => rig.Pins.PinAsync(rig.Catalog, "a", reader: null, Cancel)) is null);
            outcomes.Add(isComplete);
        }

        Assert.Equal(2, outcomes.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pin_keeps_a_backup_and_its_files_until_it_is_no_longer_renewed(bool readerDies)
    {
        await _rig.BackUpAsync("a", 1, 1);
        var pins = new BackupPins(new SystemIdSource(), readerDies ? TimeProvider.System : _rig.Time);
        await using var pin = await pins.PinAsync(_rig.Catalog, "a", reader: null, Cancel);
        await _rig.BackUpAsync("b", 1, 2);
        Assert.Empty(await _rig.VerifyAsync("a"));

        _rig.Time.Advance(BackupPins.Lifetime);
        await Until.TrueAsync(
            "the pin is renewed", () => readerDies || _rig.Bucket.Objects.Values.Any(one => one.Modified == _rig.Time.GetUtcNow()));
        await _rig.BackUpAsync("c", 1, 2);
        Assert.Equal(readerDies ? ["c"] : ["c", "a"], await _rig.NamesAsync());
    }

    [Fact]
    public async Task The_files_of_a_former_member_go_with_its_last_backup()
    {
        await _rig.BackUpAsync("a", 2, 1, 2);
        _rig.Node = 2;
        _rig.Time.Advance(BackupPurge.Grace);
        await _rig.BackUpAsync("b", 2, 3);
        Assert.Empty(await _rig.VerifyAsync("a"));

        await _rig.BackUpAsync("c", 2, 3);
        Assert.DoesNotContain(_rig.Bucket.Objects.Keys, static key => key.Contains(Members.Id(1).ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_purge_leaves_the_running_backup_of_an_unknown_member_alone()
    {
        using var other = new BackupRig(_rig.Bucket) { Node = 2 };
        var purges = 0;
        _rig.Bucket.Before = (operation, key) => operation is "put" or "create" && key.StartsWith("slow/", StringComparison.Ordinal)
            ? _rig.BackUpAsync($"b{purges++}", 1, 1)
            : Task.CompletedTask;
        await other.BackUpAsync("slow", 9, 2);

        _rig.Bucket.Before = static (_, _) => Task.CompletedTask;
        Assert.Equal(4, purges);
        Assert.Empty(await _rig.VerifyAsync("slow"));
    }

    [Fact]
    public async Task Every_damaged_or_missing_object_fails_the_check()
    {
        await _rig.BackUpAsync("a", 1, 1);
        foreach (var (key, intact) in _rig.Bucket.Objects.ToList())
        {
            _rig.Bucket.Objects.TryRemove(key, out _);
            Assert.NotEmpty(await _rig.VerifyAsync("a"));
            for (var at = 0; at < intact.Content.Length; at += 1 + (intact.Content.Length / 40))
            {
                _rig.Bucket.Objects[key] = (Flipped(intact.Content, at), intact.Modified);
                Assert.True((await _rig.VerifyAsync("a")).Count > 0, $"byte {at} of {key}");
            }

            _rig.Bucket.Objects[key] = intact;
        }

        Assert.Empty(await _rig.VerifyAsync("a"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_next_backup_mends_a_file_that_is_missing_or_was_found_damaged(bool isDamaged)
    {
        await _rig.BackUpAsync("a", 2, 1);
        var key = Assert.Single(_rig.Pooled);
        _rig.Bucket.Objects.TryRemove(key, out var intact);
        if (isDamaged)
        {
            _rig.Bucket.Objects[key] = (Flipped(intact.Content, 7), intact.Modified);
            Assert.Contains(key, Assert.Single(await _rig.VerifyAsync()), StringComparison.Ordinal);
        }

        await _rig.BackUpAsync("b", 2, 1);
        Assert.Empty(await _rig.VerifyAsync("a"));
        Assert.Equal([key], _rig.Pooled);
    }

    [Fact]
    public async Task Of_two_clusters_that_claim_a_bucket_at_once_one_is_refused()
    {
        var creates = 0;
        _rig.Bucket.Before = (operation, _) =>
            operation == "create" && creates++ == 0 ? _rig.Catalog.CheckOwnerAsync("other", claims: true, Cancel) : Task.CompletedTask;

        await Assert.ThrowsAsync<BackupException>(() => _rig.Catalog.CheckOwnerAsync("own", claims: true, Cancel));
        await _rig.Catalog.CheckOwnerAsync("other", claims: true, Cancel);
    }

    private static byte[] Flipped(byte[] content, int at) => [.. content[..at], (byte)(content[at] ^ 1), .. content[(at + 1)..]];
}
