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
