using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>After a byte anywhere in a killed store's log is flipped, opening must either fail and name the file, or lose nothing.</summary>
public sealed class LogDamageTests
{
    private const int Writes = 1_000;
    private const int Flips = 60;

    [Fact]
    public async Task A_flipped_byte_in_the_log_is_refused_with_the_file_name_or_loses_nothing()
    {
        await using var image = await KilledStore();
        var log = Directory.GetFiles(image.Path, "*.log").Single(f => new FileInfo(f).Length > 0);
        var intact = await File.ReadAllBytesAsync(log, TestContext.Current.CancellationToken);
        var refused = 0;
        for (var i = 0; i < Flips; i++)
        {
            // Offsets from the first byte to the last. At the very end a corrupt length looks like a torn write.
            var at = (int)((long)i * (intact.Length - 1) / (Flips - 1));
            var damaged = (byte[])intact.Clone();
            damaged[at] ^= 0x40;
            await using var copy = image.Copy();
            var copiedLog = Path.Combine(copy.Path, Path.GetFileName(log));
            await File.WriteAllBytesAsync(copiedLog, damaged, TestContext.Current.CancellationToken);
            try
            {
                await using var engine = TemporaryStore.Open(copy.Options, (_, right, destination) => destination.Write(right));
                Assert.Equal(Writes, Count(engine));
            }
            catch (StorageCorruptException refusal)
            {
                refused++;
                Assert.Contains(Path.GetFileName(log), refusal.Message, StringComparison.Ordinal);
            }
        }

        Assert.InRange(refused, Flips - 3, Flips);
    }

    /// <summary>RocksDB's reader hangs on open if a torn record continues with garbage in the next block.</summary>
    [Fact]
    public async Task A_log_torn_across_blocks_is_cut_off_without_hanging()
    {
        await using var image = await KilledStore();
        var log = Directory.GetFiles(image.Path, "*.log").Single(f => new FileInfo(f).Length > 0);
        const int block = 32 * 1024;
        byte[] noRecord = Convert.FromHexString("43C7FE4AE96107C1");
        var torn = (await File.ReadAllBytesAsync(log, TestContext.Current.CancellationToken)).AsSpan(0, 2 * block).ToArray();
        Array.Fill(torn, (byte)0xA5, block - 1_000, 1_000);
        Array.Fill(torn, (byte)0xA5, block, block);
        noRecord.CopyTo(torn, block);
        await File.WriteAllBytesAsync(log, torn.AsMemory(0, block + 3_000), TestContext.Current.CancellationToken);

        await using var engine = await image.OpenAsync();
        Assert.Equal(Rows(torn.AsSpan(0, block - 1_000)), Count(engine));

        // A seal between two batches is shorter than a row.
        static int Rows(ReadOnlySpan<byte> records) => LogFormat.RecordLength(records) is > 0 and var length
            ? (length > 100 ? 1 : 0) + Rows(records[length..])
            : 0;
    }

    /// <summary>RocksDB's reader hangs on a recycled-log record type in an ordinary log. A torn write can have one.</summary>
    [Theory]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(11)]
    [InlineData(131)]
    public async Task A_tail_like_a_recycled_log_record_is_cut_off_without_hanging(byte type)
    {
        await using var image = await KilledStore();
        var log = Directory.GetFiles(image.Path, "*.log").Single(f => new FileInfo(f).Length > 0);
        var tail = new byte[300];
        Array.Fill(tail, (byte)0xA5);
        tail[6] = type;
        await using (var stream = new FileStream(log, FileMode.Append))
        {
            await stream.WriteAsync(tail, TestContext.Current.CancellationToken);
        }

        await using var engine = await image.OpenAsync();
        Assert.Equal(Writes, Count(engine));
    }

    [Fact]
    public async Task A_store_without_its_CURRENT_file_is_refused_not_recreated()
    {
        await using var image = await KilledStore();
        File.Delete(Path.Combine(image.Path, "CURRENT"));
        var refusal = Assert.Throws<StorageCorruptException>(() => TemporaryStore.Open(image.Options, (_, right, destination) => destination.Write(right)));
        Assert.Contains("CURRENT", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>The disk image of a store killed after its synced writes were sealed.</summary>
    private static async Task<TemporaryStore> KilledStore()
    {
        await using var home = new TemporaryStore();
        await using var engine = TemporaryStore.Open(home.Options, (_, right, destination) => destination.Write(right));
        var batch = new StorageBatch();
        long seals = 0;
        for (var i = 0; i < Writes; i++)
        {
            seals = engine.Writer.Seals;
            batch.Clear();
            batch.Put(StorageArea.Data, BitConverter.GetBytes(i), new byte[100]);
            await engine.CommitAsync(batch);
        }

        // The continuation runs on the commit thread, which must be free to seal the commit.
        await Task.Yield();
        Assert.True(SpinWait.SpinUntil(() => engine.Writer.Seals > seals, TimeSpan.FromSeconds(30)), "the last commit was not sealed within 30 s");
        return home.Copy();
    }

    private static int Count(RocksEngine engine)
    {
        using var cursor = engine.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
        var count = 0;
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }
}
