using System.Buffers;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>
/// Tests that large batches of rows that are copied from another replica are ingested as table files. The merge function
/// concatenates its operands, so a read shows each of them.
/// </summary>
public sealed class IngestionTests : IAsyncDisposable
{
    private const int Rows = 100;

    private readonly TemporaryStore _store = new();
    private readonly byte[] _row;
    private RocksEngine _engine;

    public IngestionTests()
    {
        _engine = Open(_store.Options);
        _row = new byte[_engine.IngestedBytes / Rows];
    }

    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Rows_merge_with_earlier_and_later_writes_and_never_force_a_flush(bool isFlushed)
    {
        await WriteAsync([1, 5], [7]);
        if (isFlushed)
        {
            await _engine.DisposeAsync();
            _engine = Open(_store.Options);
        }

        await _engine.CommitAsync(Page(1));
        await WriteAsync([1, 5], [8]);

        Assert.Equal([7, .. _row, 8], Read(_engine, [1, 5]));
        Assert.Equal(isFlushed ? 1 : 0, _engine.Ingestion.Files);
    }

    [Fact]
    public async Task An_earlier_snapshot_does_not_see_the_rows()
    {
        using var before = _engine.OpenSnapshot();
        await _engine.CommitAsync(Page(1));

        Assert.Equal(1, _engine.Ingestion.Files);
        Assert.Empty(Read(before, [1, 5]));
    }

    [Fact]
    public async Task A_crash_keeps_rows_marks_and_the_writes_around_them_and_leaves_no_unfinished_file()
    {
        using var snapshot = _engine.OpenSnapshot();
        await WriteAsync([0], [7]);
        await _engine.CommitAsync(Page(1));
        await WriteAsync([1, 5], [8]);
        await using var image = _store.Copy();
        var unfinished = Path.Combine(image.Path, RocksIngestion.FileName);
        await File.WriteAllBytesAsync(unfinished, [1], TestContext.Current.CancellationToken);

        await using var restarted = Open(image.Options);

        Assert.Equal([7], Read(restarted, [0]));
        Assert.Equal([.. _row, 8], Read(restarted, [1, 5]));
        Assert.Equal([1], Read(restarted, [1], StorageArea.Trees));
        Assert.False(File.Exists(unfinished));
    }

    [Fact]
    public async Task Rows_are_never_there_before_their_marks()
    {
        for (byte page = 1; page <= 10; page++)
        {
            // The last commit may have resumed this test on the commit thread, which must be free for the next one.
            await Task.Yield();
            var commit = _engine.CommitAsync(Page(page));
            while (!commit.IsCompleted && Read(_engine, [page, 0]).Length == 0)
            {
                Thread.Yield();
            }

            var mark = Read(_engine, [page], StorageArea.Trees);
            await commit;
            Assert.Equal([1], mark);
        }

        Assert.Equal(10, _engine.Ingestion.Files);
    }

    [Fact]
    public async Task A_batch_that_needs_its_order_or_atomicity_takes_the_log()
    {
        StorageBatch[] pages = [Page(1), Page(2), Page(3), Page(4)];
        pages[0].MergeSettled(StorageArea.Data, [1, 0], [9]);
        pages[1].Delete(StorageArea.Data, [2, 0]);
        pages[2].Put(StorageArea.Local, [3], [9]);
        pages[3].Merge(StorageArea.Data, [4, Rows], [9]);
        foreach (var page in pages)
        {
            await _engine.CommitAsync(page);
        }

        Assert.Equal(0, _engine.Ingestion.Files);
        Assert.Equal([.. _row, 9], Read(_engine, [1, 0]));
        Assert.Empty(Read(_engine, [2, 0]));
    }

    [Fact]
    public async Task Ingestion_stops_before_level_0_stalls_writes()
    {
        using var mayCompact = new ManualResetEventSlim();
        await using var store = new TemporaryStore();
        await using var engine = TemporaryStore.Open(store.Options with { WriteBufferBytes = 64 << 20 }, (_, right, destination) =>
        {
            mayCompact.Wait();
            destination.Write(right);
        });
        try
        {
            for (var page = 0; page < RocksIngestion.Level0FilesMax + 4; page++)
            {
                await engine.CommitAsync(Page(1));
            }

            // The first file overlaps nothing, and goes to the last level.
            Assert.Equal(RocksIngestion.Level0FilesMax + 1, engine.Ingestion.Files);
            Assert.True(engine.CompactionDebtBytes() > 0);
        }
        finally
        {
            mayCompact.Set();
        }
    }

    private static RocksEngine Open(RocksOptions options) => TemporaryStore.Open(options, static (left, right, destination) =>
    {
        destination.Write(left);
        destination.Write(right);
    });

    private static byte[] Read(IStorageReader reader, byte[] key, StorageArea area = StorageArea.Data)
    {
        var value = new ArrayBufferWriter<byte>();
        reader.Get(area, key, value, cachedOnly: false);
        return value.WrittenSpan.ToArray();
    }

    private StorageBatch Page(byte number)
    {
        var batch = new StorageBatch();
        for (byte row = 0; row < Rows; row++)
        {
            batch.MergeSettled(StorageArea.Data, [number, row], _row);
        }

        batch.Put(StorageArea.Trees, [number], [1]);
        return batch;
    }

    private ValueTask WriteAsync(byte[] key, byte[] value)
    {
        var batch = new StorageBatch();
        batch.Merge(StorageArea.Data, key, value);
        return _engine.CommitAsync(batch);
    }
}
