using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Processes.Fixtures;
using Coterie.Storage;
using Coterie.Storage.Files;
using Coterie.Storage.Rocks;

namespace Coterie.Bench;

/// <summary>
/// Starts three nodes that have equal copies of the table of <c>coterie bench</c>, with hashed Merkle leaves. Its ids count from 0, and
/// its values are 100 random bytes. The data is built once for each size, and stays in the temporary directory until it is deleted.
/// </summary>
internal static class LargeTable
{
    public const string Name = "coterie_bench.data";

    private const int ValueBytes = 100;
    private const int RowsPerFile = 500_000;

    private static readonly byte[] AfterAllKeys = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF];
    private static readonly byte[] SampleValue = [.. Enumerable.Range(1, ValueBytes).Select(static i => (byte)i)];

    /// <summary>Starts a cluster on a copy of the data. The copy shares the table files, so it takes neither time nor space.</summary>
    /// <param name="settings">Command-line settings for all nodes.</param>
    public static Task<BenchCluster> StartAsync(int rows, params string[] settings) =>
        StartAsync(CoterieCommand.Path, rows, sharesFiles: true, settings);

    /// <summary>Starts a cluster of the <see cref="Baseline"/>. Its data is built apart, at its own format level.</summary>
    public static async Task<BenchCluster> StartBaselineAsync(int rows, params string[] settings) =>
        await StartAsync(await Baseline.PathAsync(), rows, sharesFiles: true, settings, $"{rows}-baseline");

    /// <param name="sharesFiles">False to give each node its own table files, so that the nodes share no page cache.</param>
    /// <param name="name">The name under which the data is kept; null for this build's.</param>
    public static async Task<BenchCluster> StartAsync(string program, int rows, bool sharesFiles, string[] settings, string? name = null)
    {
        var kept = Path.Combine(Path.GetTempPath(), "coterie-large-table", name ?? rows.ToString(CultureInfo.InvariantCulture));
        if (!Directory.Exists(kept))
        {
            await BuildAsync(program, rows, kept);
        }

        return await BenchCluster.StartAsync(program, members: 3, (_, directory) =>
        {
            Copy(kept, directory, sharesFiles);
            return settings;
        });
    }

    private static async Task BuildAsync(string program, int rows, string kept)
    {
        await using var cluster = await BenchCluster.StartProgramAsync(program);
        await using (var client = await cluster.ConnectAsync(0))
        {
            await client.AskAsync($"CREATE KEYSPACE coterie_bench WITH {BenchCluster.Replication}");
            await client.AskAsync($"CREATE TABLE {Name} (id bigint PRIMARY KEY, value blob)");
            await client.AskAsync($"INSERT INTO {Name} (id, value) VALUES (0, 0x{Convert.ToHexString(SampleValue)})", ConsistencyLevel.All);
        }

        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.StopAsync));
        await using (BenchStore first = StoreOf(0), second = StoreOf(1), third = StoreOf(2))
        {
            Ingest(rows, [first.Engine, second.Engine, third.Engine]);
            await ReplaceLeavesAsync(first.Engine, source: null);
            first.Leaves.Load();
            await first.CutAsync();
            await ReplaceLeavesAsync(second.Engine, first.Engine);
            await ReplaceLeavesAsync(third.Engine, first.Engine);
        }

        var unfinished = $"{kept}.{Environment.ProcessId}";
        Copy(Path.GetDirectoryName(cluster.Node(0).Directory)!, unfinished, sharesFiles: true);
        Directory.Move(unfinished, kept);

        BenchStore StoreOf(int node) => new(cluster.Node(node).StoreDirectory);
    }

    /// <summary>Gives all stores the same files of rows. Each row is the stored sample row with another key and value.</summary>
    private static void Ingest(int rows, RocksEngine[] engines)
    {
        var row = new ArrayBufferWriter<byte>();
        var key = new ArrayBufferWriter<byte>();
        if (engines[0].Get(StorageArea.Data, KeyOf(0, key), row, cachedOnly: false) != GetResult.Found)
        {
            throw new InvalidOperationException("The sample row is not stored under the expected key.");
        }

        var sample = row.WrittenSpan.ToArray();
        var value = sample.AsSpan(sample.AsSpan().IndexOf(SampleValue), ValueBytes);
        var ids = Enumerable.Range(0, rows).ToArray();
        Array.Sort(Array.ConvertAll(ids, id => DataKey.TokenOf(KeyOf(id, key)).Value), ids);
        using var scratch = new TemporaryDirectory();
        var path = scratch["rows"];
        foreach (var some in ids.Chunk(RowsPerFile))
        {
            using var file = engines[0].Ingestion.Create(path);
            foreach (var id in some)
            {
                Random.Shared.NextBytes(value);
                file.Add(KeyOf(id, key), sample, merges: false);
            }

            if (engines.Aggregate(file.Finish(), (error, engine) => error ?? engine.Ingestion.Ingest(path)) is { } failure)
            {
                throw new IOException(failure);
            }

            File.Delete(path);
        }
    }

    private static ReadOnlySpan<byte> KeyOf(long id, ArrayBufferWriter<byte> key)
    {
        Span<byte> partition = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(partition, id);
        key.ResetWrittenCount();
        DataKey.WritePartition(BenchStore.Table, Partitioner.TokenOf(partition), partition, key);
        EntryKey.BeginRow(key);
        return key.WrittenSpan;
    }

    /// <summary>Replaces the target's Merkle leaves with those of the source.</summary>
    /// <param name="source">The store whose leaves are copied; null to only delete the target's.</param>
    private static async Task ReplaceLeavesAsync(RocksEngine target, RocksEngine? source)
    {
        var batch = new StorageBatch();
        batch.DeleteRange(StorageArea.Trees, [0], AfterAllKeys);
        using (var leaves = source?.ScanOnce(StorageArea.Trees, [], AfterAllKeys))
        {
            while (leaves is not null && leaves.MoveNext())
            {
                batch.Put(StorageArea.Trees, leaves.Key, leaves.Value);
            }
        }

        await target.CommitAsync(batch);
    }

    private static void Copy(string from, string to, bool sharesFiles)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            if (!sharesFiles || Path.GetExtension(file) != ".sst" || !HardLink.TryMake(file, copy))
            {
                File.Copy(file, copy);
            }
        }
    }
}
