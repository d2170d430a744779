using Coterie.Contracts;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>Snapshots, which copy a store with hard links.</summary>
public sealed class RocksSnapshotTests : IAsyncDisposable
{
    private readonly TemporaryStore _store = new();
    private readonly RocksEngine _engine;

    public RocksSnapshotTests() => _engine = TemporaryStore.Open(_store.Options, ByteSetJoin.Merge);

    private string Root => Path.Combine(Path.GetDirectoryName(_store.Path)!, "snapshots");

    [Fact]
    public async Task A_snapshot_opens_as_a_store_with_all_earlier_commits()
    {
        await PutAsync("a", isSynced: true);
        await PutAsync("b", isSynced: false);
        Assert.Equal(SnapshotResult.Made, await _engine.SnapshotAsync("monday"));
        await PutAsync("c", isSynced: true);
        await using var back = TemporaryStore.Open(_store.Options with { Path = Path.Combine(Root, "monday") }, ByteSetJoin.Merge);
        Assert.Equal(["a", "b"], Keys(back));
        Assert.Equal(["a", "b", "c"], Keys(_engine));
    }

    [Fact]
    public async Task Only_a_named_snapshot_has_the_mark_of_a_rollback()
    {
        await _engine.SnapshotAsync("monday");
        using var temporary = await _engine.TemporarySnapshotAsync();
        string[] stores = [Path.Combine(Root, "monday"), temporary.Path, _store.Path];
        Assert.Equal(["monday", null, null], stores.Select(SnapshotMark.In));
    }

    [Theory]
    [InlineData("")]
    [InlineData(".")]
    [InlineData("..")]
    [InlineData(".hidden")]
    [InlineData("-list")]
    [InlineData("a/b")]
    [InlineData("../store")]
    [InlineData("/tmp")]
    [InlineData("a\\b")]
    [InlineData("a b")]
    [InlineData("a\0")]
    [InlineData("ä")]
    [InlineData("a2345678901234567890123456789012345678901234567890123456789012345")]
    public async Task A_name_that_could_be_a_path_or_is_too_long_is_refused(string name)
    {
        Assert.Equal(SnapshotResult.BadName, await _engine.SnapshotAsync(name));
        Assert.False(await _engine.ClearSnapshotAsync(name));
        Assert.False(Directory.Exists(Root));
    }

    [Fact]
    public async Task A_name_is_taken_once_and_free_again_when_it_is_cleared()
    {
        await PutAsync("a", isSynced: true);
        Assert.Equal(SnapshotResult.Made, await _engine.SnapshotAsync("monday"));
        Assert.Equal(SnapshotResult.Exists, await _engine.SnapshotAsync("monday"));
        var one = Assert.Single(await _engine.ListSnapshotsAsync());
        Assert.Equal("monday", one.Name);
        Assert.InRange(one.HeldBytes, 1, one.Bytes - 1);
        Assert.True(await _engine.ClearSnapshotAsync("monday"));
        Assert.False(await _engine.ClearSnapshotAsync("monday"));
        Assert.Empty(await _engine.ListSnapshotsAsync());
        Assert.Equal(SnapshotResult.Made, await _engine.SnapshotAsync("monday"));
    }

    [Fact]
    public async Task The_snapshot_limit_exempts_automatic_snapshots()
    {
        for (var i = 0; i < Limits.SnapshotsMax; i++)
        {
            Directory.CreateDirectory(Path.Combine(Root, $"s{i}"));
        }

        Assert.Equal(SnapshotResult.TooMany, await _engine.SnapshotAsync("one-more"));
        await _engine.RaiseFormatAfterSnapshotAsync(FormatLevel.Newest);
        Assert.Equal(Limits.SnapshotsMax + 1, (await _engine.ListSnapshotsAsync()).Count);
        Assert.True(await _engine.ClearSnapshotAsync("s0"));
        Assert.Equal(SnapshotResult.Made, await _engine.SnapshotAsync("one-more"));
    }

    [Fact]
    public async Task Partial_snapshots_left_by_a_crash_are_not_listed_and_are_removed()
    {
        Assert.Equal(SnapshotResult.Made, await _engine.SnapshotAsync("monday"));
        foreach (var half in new[] { ".coming", ".coming.tmp", ".going" })
        {
            Directory.CreateDirectory(Path.Combine(Root, half));
            await File.WriteAllTextAsync(Path.Combine(Root, half, "CURRENT"), "half", TestContext.Current.CancellationToken);
        }

        Assert.Single(await _engine.ListSnapshotsAsync());
        await _engine.DisposeAsync();
        await using var again = TemporaryStore.Open(_store.Options, ByteSetJoin.Merge);
        Assert.Equal([Path.Combine(Root, "monday")], Directory.GetFileSystemEntries(Root));
    }

    [Fact]
    public async Task A_snapshot_is_taken_only_when_the_format_level_actually_rises()
    {
        var one = new FormatLevel(1);
        await PutAsync("a", isSynced: true);

        // A snapshot left by an earlier attempt, or by an abandoned level change.
        Assert.Equal(SnapshotResult.Made, await _engine.SnapshotAsync("before-format-1"));
        await PutAsync("b", isSynced: true);
        await Task.WhenAll(_engine.RaiseFormatAfterSnapshotAsync(one).AsTask(), _engine.RaiseFormatAfterSnapshotAsync(one).AsTask());
        await PutAsync("c", isSynced: true);
        await _engine.RaiseFormatAfterSnapshotAsync(one);
        Assert.Equal(one, _engine.Format);
        Assert.Equal("before-format-1", Assert.Single(await _engine.ListSnapshotsAsync()).Name);

        // The previous version can open the snapshot.
        await using var back = TemporaryStore.Open(_store.Options with { Path = Path.Combine(Root, "before-format-1"), NewestFormat = FormatLevel.Zero }, ByteSetJoin.Merge);
        Assert.Equal(FormatLevel.Zero, back.Format);
        Assert.Equal(["a", "b"], Keys(back));
    }

    [Fact]
    public async Task Retrying_an_abandoned_format_raise_takes_a_new_snapshot()
    {
        var one = new FormatLevel(1);
        await PutAsync("a", isSynced: true);
        await _engine.RaiseFormatAfterSnapshotAsync(one, FormatLevel.Zero);
        await PutAsync("b", isSynced: true);
        await _engine.RaiseFormatAfterSnapshotAsync(one, FormatLevel.Zero);
        await PutAsync("c", isSynced: true);
        Assert.Equal(one, _engine.Format);
        await using (var back = TemporaryStore.Open(_store.Options with { Path = Path.Combine(Root, "before-format-1"), NewestFormat = FormatLevel.Zero }, ByteSetJoin.Merge))
        {
            Assert.Equal(["a", "b"], Keys(back));
        }

        await _engine.DisposeAsync();
        Assert.Throws<StorageTooNewException>(() => TemporaryStore.Open(_store.Options with { NewestFormat = FormatLevel.Zero }, ByteSetJoin.Merge));
    }

    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync();
        await _store.DisposeAsync();
    }

    private static List<string> Keys(RocksEngine engine)
    {
        using var cursor = engine.Scan(StorageArea.Data, [], [0xFF], reverse: false);
        var keys = new List<string>();
        while (cursor.MoveNext())
        {
            keys.Add(System.Text.Encoding.UTF8.GetString(cursor.Key));
        }

        return keys;
    }

    private async Task PutAsync(string key, bool isSynced)
    {
        var batch = new StorageBatch { IsSynced = isSynced };
        batch.Put(StorageArea.Data, System.Text.Encoding.UTF8.GetBytes(key), "v"u8);
        await _engine.CommitAsync(batch);
    }
}
