using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using Coterie.Processes.Fixtures;
using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Bench;

/// <summary>
/// Compares LZ4 with Zstandard in the last level of files: bytes, and the CPU time of writes, ingestion and uncached reads. Each
/// compression has its own stores, which take turns. See docs/performance/storage.md, "Compression".
/// </summary>
internal static class CompressionCase
{
    private const int Rounds = 9;
    private const int ReadsPerRound = 10_000;
    private const int SliceRows = 20;
    private const int RowsPerKey = 7;
    private const int SmallPageBytes = 512 * 1024;
    private const int TimeToLiveSeconds = 86_400;

    /// <summary>
    /// The size of a block cache that holds the indexes and filters, but few rows. The files are in the page cache, so disk time
    /// cannot hide a difference between the compressions.
    /// </summary>
    private const long SmallCacheBytes = 8L * 1024 * 1024;

    /// <summary>The compressions to compare: LZ4 (null), and Zstandard at the level that nodes use.</summary>
    private static readonly int?[] Levels = [null, new RocksOptions { Path = "" }.ZstandardLevel];

    private static readonly KeyRange Table = KeyRange.Of(BenchStore.Table);

    /// <param name="isText">Whether the values are JSON, instead of random bytes.</param>
    public static async Task RunAsync(int rows, bool isText)
    {
        var bursts = Math.Max(1, rows / Rounds / EventBurst.Devices);
        rows = bursts * Rounds * EventBurst.Devices;
        using var written = new TemporaryDirectory();
        using var copied = new TemporaryDirectory();
        Console.WriteLine($"{"",-36}{string.Concat(Levels.Select(static level => $"{NameOf(level),18}"))}");

        await WithStoresAsync(written, stores => WriteAsync(stores, bursts, isText));
        PrintSizes("written: bytes a row", written, rows);

        List<byte[]> keys;
        await using (var source = new BenchStore(written[NameOf(null)]))
        {
            using var logged = new TemporaryDirectory();
            await WithStoresAsync(logged, stores => CopyAsync(source.Engine, stores, rows, ingests: false));
            await WithStoresAsync(copied, stores => CopyAsync(source.Engine, stores, rows, ingests: true));
            keys = SampleKeys(source.Engine);
        }

        // Every ingested file is in the last level, as nine tenths of a large store's rows are.
        PrintSizes("ingested: bytes a row", copied, rows);
        await WithStoresAsync(copied, stores => ReadAsync(stores, keys), SmallCacheBytes);
    }

    private static async Task WriteAsync(BenchStore[] stores, int bursts, bool isText)
    {
        var turns = await TakeTurnsAsync(stores, async (store, round) =>
        {
            for (var burst = round * bursts; burst < (round + 1) * bursts; burst++)
            {
                var now = new CreationTime(1_800_000_000_000 + (burst * 1_200L));
                await new EventBurst(now, TimeToLiveSeconds, isText).WriteAsync(store.Writer);
            }

            await BenchStore.CompactedAsync();
        });

        // Report the mean. Only some rounds have a compaction, so a median would leave compactions out.
        Print("a write with compactions: µs", turns.Select(cpu => cpu.Average() / (bursts * EventBurst.Devices)));
    }

    /// <summary>Copies the source's rows in key order, as a join or a restore does.</summary>
    /// <param name="ingests">Whether the pages are large enough to be ingested as files. Smaller ones are written through the log.</param>
    private static async Task CopyAsync(IStorageEngine source, BenchStore[] stores, int rows, bool ingests)
    {
        List<StorageBatch> pages = [];
        using (var cursor = source.ScanOnce(StorageArea.Data, Table.Lower, Table.Upper))
        {
            while (cursor.MoveNext())
            {
                if (pages.Count == 0 || pages[^1].Bytes >= (ingests ? source.IngestedBytes : SmallPageBytes))
                {
                    pages.Add(new StorageBatch());
                }

                pages[^1].MergeSettled(StorageArea.Data, cursor.Key, cursor.Value);
            }
        }

        var turns = await TakeTurnsAsync(stores, async (store, round) =>
        {
            foreach (var page in pages[(round * pages.Count / Rounds)..((round + 1) * pages.Count / Rounds)])
            {
                await store.Engine.CommitAsync(page);
            }

            await BenchStore.CompactedAsync();
        });
        Print(ingests ? "an ingested row: µs" : "a row copied through the log: µs", turns.Select(cpu => cpu.Sum() / rows));
        Verdict.Require(
            ingests ? "large pages were ingested" : "small pages took the log",
            stores.All(store => store.Engine.Ingestion.Files > 0 == ingests));
    }

    private static List<byte[]> SampleKeys(IStorageEngine source)
    {
        List<byte[]> keys = [];
        using var cursor = source.ScanOnce(StorageArea.Data, Table.Lower, Table.Upper);
        for (var row = 0; cursor.MoveNext(); row++)
        {
            if (row % RowsPerKey == 0)
            {
                keys.Add(cursor.Key.ToArray());
            }
        }

        return keys;
    }

    private static async Task ReadAsync(BenchStore[] stores, List<byte[]> keys)
    {
        var (value, missing) = (new ArrayBufferWriter<byte>(), 0);
        await MeasureAsync("an uncached row: µs", ReadsPerRound, (engine, key) =>
        {
            value.ResetWrittenCount();
            return engine.Get(StorageArea.Data, key, value, cachedOnly: false) == GetResult.Found;
        });
        await MeasureAsync($"{SliceRows} uncached rows: µs", ReadsPerRound,
            static (engine, key) => Read(engine.Scan(StorageArea.Data, key, Table.Upper, reverse: false), SliceRows));
        await MeasureAsync("a scan of 1,000 rows: µs", ReadsPerRound / 20,
            static (engine, key) => Read(engine.ScanOnce(StorageArea.Data, key, Table.Upper), 1_000));
        Verdict.Require("every read found its row", missing == 0);

        async Task MeasureAsync(string what, int reads, Func<IStorageEngine, byte[], bool> read)
        {
            var turns = await TakeTurnsAsync(stores, (store, round) =>
            {
                var random = new Random(round);
                missing += Enumerable.Range(0, reads).Count(_ => !read(store.Engine, keys[random.Next(keys.Count)]));
                return Task.CompletedTask;
            });
            Print(what, turns.Select(cpu => Figures.Median(cpu) / reads));
        }
    }

    /// <summary>Reads up to the given number of rows, and closes the cursor. Returns whether it found any row.</summary>
    private static bool Read(IStorageCursor cursor, int rowsMax)
    {
        using (cursor)
        {
            var rows = 0;
            while (rows < rowsMax && cursor.MoveNext())
            {
                rows++;
            }

            return rows > 0;
        }
    }

    /// <summary>Opens one store for each compression, and closes them after the work, which flushes their memtables.</summary>
    private static async Task WithStoresAsync(TemporaryDirectory directory, Func<BenchStore[], Task> work, long? cacheBytes = null)
    {
        var stores = Array.ConvertAll(Levels, level => new BenchStore(
            directory[NameOf(level)],
            options => options with { ZstandardLevel = level, BlockCacheBytes = cacheBytes ?? options.BlockCacheBytes }));
        try
        {
            await work(stores);
        }
        finally
        {
            await Task.WhenAll(stores.Select(static store => store.DisposeAsync().AsTask()));
        }
    }

    /// <returns>The CPU time of each store's rounds, in microseconds.</returns>
    private static async Task<List<double>[]> TakeTurnsAsync(BenchStore[] stores, Func<BenchStore, int, Task> turn)
    {
        var cpu = Array.ConvertAll(stores, static _ => new List<double>());
        for (var round = 0; round < Rounds; round++)
        {
            for (var i = 0; i < stores.Length; i++)
            {
                var next = (round + i) % stores.Length;
                cpu[next].Add(await CpuAsync(() => turn(stores[next], round)));
            }
        }

        return cpu;
    }

    private static async Task<double> CpuAsync(Func<Task> work)
    {
        var before = Environment.CpuUsage.TotalTime;
        await work();
        return (Environment.CpuUsage.TotalTime - before).TotalMicroseconds;
    }

    private static string NameOf(int? level) => level is null ? "LZ4" : $"Zstandard {level}";

    private static void PrintSizes(string what, TemporaryDirectory directory, int rows) =>
        Print(what, Levels.Select(level => (double)BenchCluster.BytesIn(directory[NameOf(level)], "*.sst") / rows));

    private static void Print(string what, IEnumerable<double> figures)
    {
        var all = figures.ToList();
        var columns = all.Select(figure => FormattableString.Invariant($"{figure,11:F1} x {figure / all[0]:F2}"));
        Console.WriteLine($"{what,-36}{string.Concat(columns)}");
    }
}
