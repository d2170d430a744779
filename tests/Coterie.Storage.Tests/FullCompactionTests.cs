using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>The values are random bytes, which no compression changes.</summary>
public sealed class FullCompactionTests : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TemporaryStore _store = new();
    private readonly RocksEngine _engine;

    public FullCompactionTests() => _engine = TemporaryStore.Open(_store.Options, static (_, right, merged) => merged.Write(right));

    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Theory]
    [InlineData(StorageArea.Data)]
    [InlineData(StorageArea.Hints)]
    [InlineData(StorageArea.Raft)]
    public async Task Replaced_values_leave_the_table_files_and_the_log(StorageArea area)
    {
        var inTable = await PutAsync(area, 1);
        Assert.Null(await _engine.CompactAsync(Patience));
        byte[][] values = [inTable, await PutAsync(area, 2), await PutAsync(area, 3)];
        Assert.Equal([true, true, true], values.Select(IsOnDisk));

        Assert.Null(await _engine.CompactAsync(Patience));
        Assert.Equal([false, false, true], values.Select(IsOnDisk));
    }

    [Theory]
    [InlineData(true, "an earlier state")]
    [InlineData(false, "old files are left")]
    public async Task A_read_that_keeps_an_old_value_on_disk_is_reported(bool isSnapshot, string problem)
    {
        var old = await PutAsync(StorageArea.Data, 1);
        Assert.Null(await _engine.CompactAsync(Patience));
        using (isSnapshot ? (IDisposable)_engine.OpenSnapshot() : _engine.Scan(StorageArea.Data, [0], [2], reverse: false))
        {
            await PutAsync(StorageArea.Data, 2);
            Assert.Contains(problem, await _engine.CompactAsync(TimeSpan.Zero), StringComparison.Ordinal);
        }

        Assert.Null(await _engine.CompactAsync(Patience));
        Assert.False(IsOnDisk(old));
    }

    [Fact]
    public async Task A_snapshot_of_the_present_state_holds_nothing_up()
    {
        var old = await PutAsync(StorageArea.Data, 1);
        await PutAsync(StorageArea.Data, 2);
        using var snapshot = _engine.OpenSnapshot();

        Assert.Null(await _engine.CompactAsync(Patience));
        Assert.False(IsOnDisk(old));
    }

    [Fact]
    public async Task A_failed_store_is_not_compacted()
    {
        await using var store = new TemporaryStore();
        await using var engine = TemporaryStore.Open(store.Options, static (_, _, _) => throw new InvalidOperationException());
        var batch = new StorageBatch();
        batch.Put(StorageArea.Data, [1], [1]);
        batch.Merge(StorageArea.Data, [1], [2]);
        await engine.CommitAsync(batch);

        // The flush fails at the merge, and RocksDB then refuses all writes.
        Assert.NotNull(await engine.CompactAsync(Patience));
        await Assert.ThrowsAsync<StorageFailedException>(async () => await engine.CommitAsync(batch));

        Assert.Equal("the store has failed", await engine.CompactAsync(Patience));
    }

    private async Task<byte[]> PutAsync(StorageArea area, int seed)
    {
        var (batch, value) = (new StorageBatch(), new byte[200]);
        new Random(seed).NextBytes(value);
        batch.Put(area, [1], value);
        await _engine.CommitAsync(batch);
        return value;
    }

    private bool IsOnDisk(byte[] value) => new DirectoryInfo(_store.Path).GetFiles()
        .Any(file => file.Length > 0 && File.ReadAllBytes(file.FullName).AsSpan().IndexOf(value) >= 0);
}
