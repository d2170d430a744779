using System.Buffers;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Replica.Damage;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Damage;

/// <summary>Scans that skip the unreadable part of a table, on the simulated disk and in a real table file.</summary>
public sealed class ReadableRowsTests : IDisposable
{
    private static readonly KeyRange All = KeyRange.Of(Table);

    private readonly string _store = Directory.CreateTempSubdirectory("coterie-readable-").FullName;

    public void Dispose() => Directory.Delete(_store, recursive: true);

    /// <summary>Half of the partitions have a header, as those with deletions do.</summary>
    [Fact]
    public async Task A_scan_returns_no_row_without_its_deletions_and_all_rows_of_untouched_partitions()
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var (random, replica) = (new Random(seed), new ReplicaFixture());
            var keys = await WriteAsync(replica.Engine, random, partitions: 20, rows: 5, hasHeaders: true);
            var bad = Enumerable.Range(0, 2).SelectMany(_ => keys.Skip(random.Next(keys.Count)).Take(random.Next(1, 8))).ToHashSet();
            replica.Disk.IsDamaged = (_, key) => bad.Contains(Convert.ToHexString(key));

            var read = Scan(new ReadableRows(replica.Engine, static () => true)).ToHashSet();

            Assert.All(keys.GroupBy(static key => key[..(2 * DataKey.TokenStartBytes)]), partition =>
            {
                var hasHeader = partition.First().EndsWith("000110", StringComparison.Ordinal);
                var isSkippedWhole = hasHeader && bad.Overlaps(partition);

                // Damage that follows a partition's last readable row may hide more of its rows.
                var mayGoOn = hasHeader && bad.Contains(keys.ElementAtOrDefault(keys.IndexOf(partition.Last()) + 1) ?? "");
                Assert.DoesNotContain(partition, key => read.Contains(key) && (isSkippedWhole || bad.Contains(key)));
                Assert.True(mayGoOn || bad.Overlaps(partition) || read.IsSupersetOf(partition), $"seed {seed} lost an intact partition");
            });
        }
    }

    [Theory]
    [InlineData(4_000, 1)]
    [InlineData(1, 4_000)]
    public async Task A_flipped_bit_in_a_table_file_costs_only_the_rows_of_its_block(int partitions, int rows)
    {
        List<string> keys;
        await using (var engine = Open())
        {
            keys = await WriteAsync(engine, new Random(1), partitions, rows, hasHeaders: false);
        }

        // Opening the store again makes sure that its rows are in a table file.
        await Open().DisposeAsync();
        var file = new DirectoryInfo(_store).EnumerateFiles("*.sst").MaxBy(static one => one.Length)!.FullName;
        var bytes = File.ReadAllBytes(file);
        bytes[bytes.Length / 2] ^= 0x10;
        File.WriteAllBytes(file, bytes);
        await using var damaged = Open();

        var missing = keys.Except(Scan(new ReadableRows(damaged, static () => true))).ToList();

        Assert.InRange(missing.Count, 1, keys.Count / 20);
        Assert.All(missing, key => Assert.Throws<StorageCorruptException>(
            () => damaged.Get(StorageArea.Data, Convert.FromHexString(key), new ArrayBufferWriter<byte>(), cachedOnly: false)));
    }

    /// <returns>The keys in their order, as hexadecimal text.</returns>
    private static async Task<List<string>> WriteAsync(IStorageEngine engine, Random random, int partitions, int rows, bool hasHeaders)
    {
        var (batch, keys) = (new StorageBatch(), new List<string>());
        for (var partition = 0; partition < partitions; partition++)
        {
            var start = new ArrayBufferWriter<byte>();
            DataKey.WritePartition(Table, new Token(random.NextInt64()), Key($"p{partition}"), start);
            var entries = Enumerable.Range(0, rows).Select(static row => new[] { (byte)EntryKind.Row, (byte)(row >> 8), (byte)row });
            foreach (var entry in hasHeaders && partition % 2 == 0 ? entries.Prepend([(byte)EntryKind.Header]) : entries)
            {
                byte[] key = [.. start.WrittenSpan, .. entry];
                batch.Put(StorageArea.Data, key, TestData.Value(1, random.GetHexString(400)));
                keys.Add(Convert.ToHexString(key));
            }
        }

        await engine.CommitAsync(batch);
        return [.. keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>Repeats the scan until it meets no new damage.</summary>
    private static List<string> Scan(ReadableRows rows, int attempts = 10)
    {
        try
        {
            var keys = new List<string>();
            using var cursor = rows.Scan(StorageArea.Data, All.Lower, All.Upper, reverse: false);
            while (cursor.MoveNext())
            {
                keys.Add(Convert.ToHexString(cursor.Key));
            }

            return keys;
        }
        catch (StorageCorruptException) when (attempts > 1)
        {
            return Scan(rows, attempts - 1);
        }
    }

    private RocksEngine Open() =>
        RocksEngine.Open(new RocksOptions { Path = _store, BlockCacheBytes = 8 << 20 }, RowMerge.Merge, NullLogger<RocksEngine>.Instance);
}
