using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>Tests reads from a store whose indexes and filters are several times as large as its block cache.</summary>
public sealed class ColdReadTests : IAsyncLifetime
{
    private const int Rows = 200_000;
    private const int CacheBytes = 64 * 1024;
    private const int Stride = 7_919;

    private readonly TemporaryStore _store = new();
    private RocksEngine _engine = null!;

    public async ValueTask InitializeAsync()
    {
        var options = _store.Options with { BlockCacheBytes = CacheBytes };
        _engine = TemporaryStore.Open(options, static (_, right, destination) => destination.Write(right));

        // An ingested file goes straight to the last level, where most rows of a large store are.
        using var file = _engine.Ingestion.Create(_store.Path + ".rows");
        for (var row = 0; row < Rows; row++)
        {
            file.Add(Key(row), new byte[100], merges: false);
        }

        Assert.Null(file.Finish() ?? _engine.Ingestion.Ingest(_store.Path + ".rows"));
        Assert.Equal(GetResult.Found, Get(Key(0)));
    }

    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Fact]
    public void Indexes_and_filters_stay_within_the_cache() => Assert.InRange(_engine.TableMemoryBytes, 1, CacheBytes + (16 * 1024));

    [Fact]
    public void The_whole_index_of_an_old_file_leaves_the_cache_to_rows()
    {
        var unpartitioned = RocksNativeOptions.rocksdb_options_create();
        using (var file = new RowFile(unpartitioned, _store.Path + ".old"))
        {
            for (var row = Rows; row < Rows + 20_000; row++)
            {
                file.Add(Key(row), new byte[4096], merges: false);
            }

            Assert.Null(file.Finish() ?? _engine.Ingestion.Ingest(_store.Path + ".old"));
        }

        RocksNativeOptions.rocksdb_options_destroy(unpartitioned);

        Assert.Equal((GetResult.Found, GetResult.Found), (Get(Key(Rows)), Get(Key(Rows), cachedOnly: true)));
        Assert.True(_engine.TableMemoryBytes > 2 * CacheBytes);
    }

    [Fact]
    public void A_row_and_its_absent_header_take_three_file_reads()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux counts a thread's reads.");
        _ = ReadCalls();
        var measured = 0;
        for (var row = Stride; row < Rows; row += Stride)
        {
            var collections = GC.CollectionCount(0);
            var ofCounting = -(ReadCalls() - ReadCalls());
            var before = ReadCalls();
            var results = (Get(Key(row)[..^1]), Get(Key(row)));
            var calls = ReadCalls() - before - ofCounting;

            Assert.Equal((GetResult.Absent, GetResult.Found), results);

            // The garbage collector reads the machine's memory load from a file, on the thread that it interrupts.
            if (GC.CollectionCount(0) == collections)
            {
                Assert.InRange(calls, 1, 3);
                measured++;
            }
        }

        Assert.NotEqual(0, measured);

        static long ReadCalls() => long.Parse(
            File.ReadLines("/proc/thread-self/io").First(static line => line.StartsWith("syscr:", StringComparison.Ordinal))[6..],
            CultureInfo.InvariantCulture);
    }

    [Fact]
    public void A_read_from_memory_does_not_take_an_uncached_index_for_a_missing_row()
    {
        for (var row = Stride; row < Rows; row += Stride)
        {
            Assert.Equal(GetResult.NotCached, Get(Key(row), cachedOnly: true));
            foreach (var reverse in new[] { false, true })
            {
                using var cursor = _engine.ScanCached(StorageArea.Data, Key(row), Key(row + 1), reverse);
                Assert.Equal((false, true), (cursor.MoveNext(), cursor.NeedsDisk));
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_scan_from_memory_does_not_take_the_end_of_an_index_block_for_the_end_of_the_rows(bool reverse)
    {
        for (var step = 0; step < 30_000; step += 10)
        {
            var row = (Rows / 2) + (reverse ? -step : step);
            Get(Key(row));
            using var cursor = _engine.ScanCached(StorageArea.Data, Key(reverse ? 0 : row), Key(reverse ? row : Rows), reverse);
            while (cursor.MoveNext())
            {
                Assert.Equal(reverse ? --row : row++, BinaryPrimitives.ReadInt32BigEndian(cursor.Key));
            }

            Assert.True(cursor.NeedsDisk);
        }
    }

    private static byte[] Key(int row)
    {
        var key = new byte[sizeof(int) + 1];
        BinaryPrimitives.WriteInt32BigEndian(key, row);
        return key;
    }

    private GetResult Get(byte[] key, bool cachedOnly = false) =>
        _engine.Get(StorageArea.Data, key, new ArrayBufferWriter<byte>(), cachedOnly);
}
