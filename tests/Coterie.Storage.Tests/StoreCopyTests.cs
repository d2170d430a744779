using System.Text;
using Coterie.Contracts;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Storage.Tests;

/// <summary>Reading a copy of a store.</summary>
public sealed class StoreCopyTests : IAsyncDisposable
{
    private readonly TemporaryStore _store = new();
    private readonly RocksEngine _engine;
    private readonly string _root = Directory.CreateTempSubdirectory("coterie-copies-").FullName;

    public StoreCopyTests() => _engine = TemporaryStore.Open(_store.Options, ByteSetJoin.Merge);

    [Fact]
    public async Task Reading_a_copy_leaves_it_as_it_is()
    {
        await PutAsync("a");
        await CopyAsync(_root, "one");
        var before = Files(Path.Combine(_root, "one"));
        Assert.Equal(["a"], await KeysAsync(Path.Combine(_root, "one")));
        Assert.Equal(before, Files(Path.Combine(_root, "one")));
    }

    [Fact]
    public async Task Damage_in_a_copy_names_the_file()
    {
        await PutAsync("a");
        await CopyAsync(_root, "one");
        var tables = Directory.GetFiles(Path.Combine(_root, "one"), "*.sst");
        foreach (var file in tables)
        {
            var damaged = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
            damaged.AsSpan(0, 16).Fill(0xFF);
            File.Delete(file);
            await File.WriteAllBytesAsync(file, damaged, TestContext.Current.CancellationToken);
        }

        var damage = await Assert.ThrowsAsync<StorageCorruptException>(() => KeysAsync(Path.Combine(_root, "one")));
        Assert.Contains(tables, file => damage.Message.Contains(Path.GetFileName(file), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_temporary_snapshot_is_removed_on_dispose_without_affecting_named_snapshots()
    {
        await PutAsync("a");
        using (var lent = await _engine.TemporarySnapshotAsync())
        {
            Assert.Equal(SnapshotResult.Made, await _engine.SnapshotAsync("monday"));
            Assert.Equal(["a"], await KeysAsync(lent.Path));
            Assert.Equal("monday", Assert.Single(await _engine.ListSnapshotsAsync()).Name);
        }

        Assert.Single(Directory.GetFileSystemEntries(Path.Combine(Path.GetDirectoryName(_store.Path)!, "snapshots")));
    }

    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync();
        await _store.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    private static List<(string, long, DateTime)> Files(string path) =>
        [.. new DirectoryInfo(path).EnumerateFiles().Select(static file => (file.Name, file.Length, file.LastWriteTimeUtc)).Order()];

    private static async Task<List<string>> KeysAsync(string path)
    {
        await using var store = ClosedStore.Open(path, ByteSetJoin.Merge, NullLogger.Instance);
        using var cursor = store.Scan([], [0xFF]);
        var keys = new List<string>();
        while (cursor.MoveNext())
        {
            keys.Add(Encoding.UTF8.GetString(cursor.Key));
        }

        return keys;
    }

    private async Task CopyAsync(string root, string name)
    {
        using var lent = await _engine.TemporarySnapshotAsync();
        var copy = Directory.CreateDirectory(Path.Combine(root, name));
        foreach (var file in new DirectoryInfo(lent.Path).GetFiles())
        {
            file.CopyTo(Path.Combine(copy.FullName, file.Name));
        }
    }

    private async Task PutAsync(string key)
    {
        var batch = new StorageBatch { IsSynced = true };
        batch.Put(StorageArea.Data, Encoding.UTF8.GetBytes(key), "v"u8);
        await _engine.CommitAsync(batch);
    }
}
