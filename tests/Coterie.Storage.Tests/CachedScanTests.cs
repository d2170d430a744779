using System.Buffers;

namespace Coterie.Storage.Tests;

public sealed class CachedScanTests
{
    /// <summary>The row's first part is in a file that is not cached, and its second in a memtable. Half a row would be a wrong answer.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cached_scan_needs_the_disk_until_a_scan_has_read_the_file(bool reverse)
    {
        await using var store = new TemporaryStore();
        await using (var first = TemporaryStore.Open(store.Options, Concatenate))
        {
            await first.CommitAsync(MergeOf("old"u8));
        }

        await using var engine = TemporaryStore.Open(store.Options, Concatenate);
        await engine.CommitAsync(MergeOf("new"u8));
        using (var cold = engine.ScanCached(StorageArea.Data, "a"u8, "z"u8, reverse))
        {
            Assert.False(cold.MoveNext());
            Assert.True(cold.NeedsDisk);
        }

        using (var usual = engine.Scan(StorageArea.Data, "a"u8, "z"u8, reverse))
        {
            Assert.True(usual.MoveNext());
        }

        using var warm = engine.ScanCached(StorageArea.Data, "a"u8, "z"u8, reverse);
        Assert.True(warm.MoveNext());
        Assert.Equal("oldnew"u8, warm.Value);
        Assert.False(warm.MoveNext());
        Assert.False(warm.NeedsDisk);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cached_scan_does_not_merge_a_long_row(bool reverse)
    {
        await using var store = new TemporaryStore();
        await using var engine = TemporaryStore.Open(store.Options, Concatenate);
        await engine.CommitAsync(MergeOf(new byte[40_000]));
        await engine.CommitAsync(MergeOf(new byte[40_000]));
        foreach (var skips in new[] { false, true })
        {
            using var cached = engine.ScanCached(StorageArea.Data, "a"u8, "z"u8, reverse);
            if (skips)
            {
                cached.SkipTo(reverse ? "x"u8 : "b"u8);
            }

            Assert.False(cached.MoveNext());
            Assert.True(cached.NeedsDisk);
        }

        Assert.Equal(GetResult.Found, engine.Get(StorageArea.Data, "k"u8, new ArrayBufferWriter<byte>(), cachedOnly: false));
        using var usual = engine.Scan(StorageArea.Data, "a"u8, "z"u8, reverse);
        Assert.True(usual.MoveNext());
        Assert.Equal(80_000, usual.Value.Length);
        await engine.CommitAsync(MergeOf("the store still takes writes"u8));
    }

    private static StorageBatch MergeOf(ReadOnlySpan<byte> value)
    {
        var batch = new StorageBatch();
        batch.Merge(StorageArea.Data, "k"u8, value);
        return batch;
    }

    private static void Concatenate(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, IBufferWriter<byte> destination)
    {
        destination.Write(left);
        destination.Write(right);
    }
}
