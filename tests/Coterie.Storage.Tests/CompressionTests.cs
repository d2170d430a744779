using System.Buffers;
using System.Buffers.Binary;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>Zstandard in the last level. The rows are random hexadecimal digits, which Zstandard halves and LZ4 cannot shorten.</summary>
public sealed class CompressionTests : IAsyncDisposable
{
    private const int RowBytes = 1_000;
    private const double HalvedShareMax = 0.65;

    private readonly TemporaryStore _store = new();

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task A_flush_writes_LZ4_and_a_compaction_into_the_last_level_Zstandard()
    {
        const int Rows = 500;
        await using var engine = Open(_store.Options);
        await engine.CommitAsync(Page(Rows));
        await engine.SnapshotAsync("first");
        Assert.True(FileBytes() > Rows * RowBytes);

        // RocksDB compacts level 0 once it has four files.
        foreach (var name in new[] { "second", "third", "fourth" })
        {
            await engine.CommitAsync(Page(Rows));
            await engine.SnapshotAsync(name);
        }

        Assert.True(SpinWait.SpinUntil(() => FileBytes() < HalvedShareMax * Rows * RowBytes, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task An_ingested_file_has_Zstandard_and_is_read_with_the_settings_of_earlier_versions()
    {
        var rows = _store.Options.IngestedBytes / RowBytes;
        await using (var engine = Open(_store.Options))
        {
            await engine.CommitAsync(Page(rows));
            Assert.Equal(1, engine.Ingestion.Files);
        }

        Assert.InRange(FileBytes(), 1, HalvedShareMax * rows * RowBytes);
        await using var earlier = Open(_store.Options with { ZstandardLevel = null });
        for (var row = 0; row < rows; row++)
        {
            var value = new ArrayBufferWriter<byte>();
            Assert.Equal(GetResult.Found, earlier.Get(StorageArea.Data, Key(row), value, cachedOnly: false));
            Assert.Equal(Value(row), value.WrittenSpan);
        }
    }

    private static RocksEngine Open(RocksOptions options) =>
        TemporaryStore.Open(options, static (_, right, destination) => destination.Write(right));

    private static StorageBatch Page(int rows)
    {
        var page = new StorageBatch();
        for (var row = 0; row < rows; row++)
        {
            page.MergeSettled(StorageArea.Data, Key(row), Value(row));
        }

        return page;
    }

    private static byte[] Key(int row)
    {
        var key = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(key, row);
        return key;
    }

    private static byte[] Value(int row) => new Random(row).GetItems("0123456789abcdef"u8, RowBytes);

    private long FileBytes() => new DirectoryInfo(_store.Path).GetFiles("*.sst").Sum(static file => file.Exists ? file.Length : 0);
}
