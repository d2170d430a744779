using System.Text;
using Coterie.Contracts;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Storage.Tests;

/// <summary>Copying a store to another location, and reading the copy.</summary>
public sealed class StoreCopyTests : IAsyncDisposable
{
    /// <summary>On almost all systems, a different file system from the temporary directory's.</summary>
    private const string Elsewhere = "/dev/shm";

    private readonly TemporaryStore _store = new();
    private readonly RocksEngine _engine;
    private readonly string _root = Directory.CreateTempSubdirectory("coterie-copies-").FullName;

    public StoreCopyTests() => _engine = TemporaryStore.Open(_store.Options, ByteSetJoin.Merge);

    [Fact]
    public async Task On_the_same_disk_table_files_are_linked_and_mutable_files_are_copied()
    {
        await PutAsync("a");
        var copy = await CopyAsync(_root, "one", earlier: null);
        Assert.True(copy.BytesLinked > 0);
        Assert.True(copy.BytesCopied > 0);
        await PutAsync("b");
        Assert.Equal(["a"], await KeysAsync(Path.Combine(_root, "one")));
    }

    [Fact]
    public async Task On_another_disk_unchanged_files_are_linked_to_the_previous_copy()
    {
        Assert.SkipUnless(Directory.Exists(Elsewhere), "There is no other file system to write to.");
        var there = Path.Combine(Elsewhere, $"coterie-copies-{Guid.NewGuid():N}");
        Directory.CreateDirectory(there);
        try
        {
            await PutAsync("a");
            var first = await CopyAsync(there, "one", earlier: null);
            Assert.Equal(0, first.BytesLinked);
            var again = await CopyAsync(there, "two", Path.Combine(there, "one"));
            Assert.True(again.BytesLinked > 0);
            await PutAsync("b");
            await CopyAsync(there, "three", Path.Combine(there, "two"));

            // Another store's file with the same name and length is not mistaken for this store's.
            foreach (var file in Directory.GetFiles(Path.Combine(there, "two"), "*.sst"))
            {
                var other = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
                other[^100] ^= 1;
                File.Delete(file);
                await File.WriteAllBytesAsync(file, other, TestContext.Current.CancellationToken);
            }

            Assert.Equal(0, (await CopyAsync(there, "four", Path.Combine(there, "two"))).BytesLinked);
            Directory.Delete(Path.Combine(there, "two"), recursive: true);
            Assert.Equal(["a"], await KeysAsync(Path.Combine(there, "one")));
            Assert.Equal(["a", "b"], await KeysAsync(Path.Combine(there, "three")));
            Assert.Equal(["a", "b"], await KeysAsync(Path.Combine(there, "four")));
        }
        finally
        {
            Directory.Delete(there, recursive: true);
        }
    }

    [Fact]
    public async Task A_copy_does_not_use_reserved_disk_space()
    {
        await PutAsync("a");
        using var lent = await _engine.TemporarySnapshotAsync();
        var copy = new StoreCopy(null, long.MaxValue);
        Assert.Throws<StorageFullException>(() => copy.Make(lent.Path, Path.Combine(_root, "one"), CancellationToken.None));
    }

    [Fact]
    public async Task Reading_a_copy_leaves_it_as_it_is()
    {
        await PutAsync("a");
        await CopyAsync(_root, "one", earlier: null);
        var before = Files(Path.Combine(_root, "one"));
        Assert.Equal(["a"], await KeysAsync(Path.Combine(_root, "one")));
        Assert.Equal(before, Files(Path.Combine(_root, "one")));
    }

    [Fact]
    public async Task Damage_in_a_copy_names_the_file()
    {
        await PutAsync("a");
        await CopyAsync(_root, "one", earlier: null);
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

    private async Task<StoreCopy> CopyAsync(string root, string name, string? earlier)
    {
        using var lent = await _engine.TemporarySnapshotAsync();
        var copy = new StoreCopy(earlier, freeBytesMin: 0);
        copy.Make(lent.Path, Path.Combine(root, name), TestContext.Current.CancellationToken);
        return copy;
    }

    private async Task PutAsync(string key)
    {
        var batch = new StorageBatch { IsSynced = true };
        batch.Put(StorageArea.Data, Encoding.UTF8.GetBytes(key), "v"u8);
        await _engine.CommitAsync(batch);
    }
}
