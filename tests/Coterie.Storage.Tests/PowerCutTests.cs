using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>
/// What a power cut leaves of a write that was being synced: the file has any length, and any of the write's sectors may be missing. The
/// store must open with all that was synced before.
/// </summary>
public sealed class PowerCutTests : IAsyncDisposable
{
    private const int Synced = 20;
    private const int Sector = 512;
    private const int Page = 4096;

    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    private readonly TemporaryStore _home = new();

    public ValueTask DisposeAsync() => _home.DisposeAsync();

    [Theory]
    [InlineData(0, 100_000, 0)]
    [InlineData(0, 100_000, 0xA5)]
    [InlineData(0, Page, 0)]
    [InlineData(0, 100_000, 5)]
    [InlineData(10_000, Page, 0)]
    [InlineData(40_000, Sector, 0xA5)]
    [InlineData(40_000, 60_000, 0)]
    [InlineData(99_000, Sector, 0xA5)]
    public async Task A_last_batch_with_a_hole_is_cut_off(int from, int length, byte filler)
    {
        var (image, log, synced) = await KilledAsync([.. Enumerable.Repeat((byte)7, 100_000)]);
        await using var disposed = image;
        Overwrite(log, synced + from, length, filler);

        await using var engine = await image.OpenAsync();

        Assert.Equal(Synced, Count(engine));
    }

    /// <summary>A value may hold anything, even the log of this store or of another.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1L << 40)]
    public async Task Records_inside_the_torn_batch_are_not_taken_for_later_commits(long sequence)
    {
        var record = LogRecords.Batch(sequence);
        var (image, log, synced) = await KilledAsync([.. Enumerable.Repeat(record, 5_000).SelectMany(static bytes => bytes)]);
        await using var disposed = image;
        Overwrite(log, synced, Page, 0);

        await using var engine = await image.OpenAsync();

        Assert.Equal(Synced, Count(engine));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Page)]
    [InlineData(15_000)]
    public async Task Zeros_that_a_later_commit_follows_are_damage(int length)
    {
        var (image, log, synced) = await KilledAsync(new byte[100_000]);
        await using var disposed = image;
        Overwrite(log, synced - length, length, 0);
        var before = File.ReadAllBytes(log);

        await image.RefusedAsync(log);

        Assert.Equal(before, File.ReadAllBytes(log));
    }

    [Fact]
    public async Task Zeros_at_the_end_of_a_log_are_damage_if_the_next_log_has_a_commit()
    {
        var (image, log, synced) = await KilledAsync(new byte[100]);
        await using var disposed = image;
        Overwrite(log, synced, 100, 0);
        File.WriteAllBytes(Path.Combine(image.Path, "000900.log"), LogRecords.Batch(Synced + 2));

        await image.RefusedAsync(log);
    }

    /// <summary>The power fails while RocksDB begins a log, or just after it has begun one in a start that followed a kill.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_next_log_without_a_commit_may_be_torn(bool isEarlierLogTorn)
    {
        var (image, log, synced) = await KilledAsync(new byte[100]);
        await using var disposed = image;
        Overwrite(log, synced, isEarlierLogTorn ? 100 : 0, 0);
        File.WriteAllBytes(Path.Combine(image.Path, "000900.log"), new byte[50_000]);

        await using var engine = await image.OpenAsync();

        Assert.Equal(isEarlierLogTorn ? Synced : Synced + 1, Count(engine));
    }

    /// <summary>Tears each record that a flush appends to the manifest, alone and together with the next one.</summary>
    [Fact]
    public async Task A_torn_write_to_the_manifest_is_cut_off()
    {
        var (killed, _, _) = await KilledAsync(new byte[100]);
        await using var disposed = killed;
        var manifest = Path.GetFileName(Directory.GetFiles(killed.Path, "MANIFEST-*").Single());
        var flushed = File.ReadAllBytes(Path.Combine(_home.Path, manifest));
        var ends = LogRecords.Ends(flushed).FindAll(end => end >= new FileInfo(Path.Combine(killed.Path, manifest)).Length);
        var writes = ends.Zip(ends.Skip(1)).Concat(ends.Zip(ends.Skip(2))).ToList();
        Assert.Contains(writes, static write => write.Second - write.First > 2 * Sector);
        foreach (var (start, end) in writes)
        {
            for (var sector = start / Sector * Sector; sector < end; sector += Sector)
            {
                await using var image = killed.Copy();
                var torn = flushed[..end];
                torn.AsSpan(Math.Max(start, sector)..Math.Min(end, sector + Sector)).Clear();
                File.WriteAllBytes(Path.Combine(image.Path, manifest), torn);
                foreach (var table in Directory.GetFiles(_home.Path, "*.sst").Concat(Directory.GetFiles(_home.Path, "*.log")))
                {
                    File.Copy(table, Path.Combine(image.Path, Path.GetFileName(table)), overwrite: true);
                }

                await using var engine = await image.OpenAsync();
                Assert.Equal((Synced + 1, FormatLevel.Newest), (Count(engine), engine.Format));
            }
        }
    }

    [Theory]
    [InlineData(40_000, 0)]
    [InlineData(40_000, 0xA5)]
    [InlineData(40_000, 5)]
    public async Task A_manifest_that_has_grown_without_its_data_is_cut_off(int length, byte filler)
    {
        var (image, _, _) = await KilledAsync(new byte[100]);
        await using var disposed = image;
        var manifest = Directory.GetFiles(image.Path, "MANIFEST-*").Single();
        Overwrite(manifest, new FileInfo(manifest).Length, length, filler);

        await using var engine = await image.OpenAsync();

        Assert.Equal((Synced + 1, FormatLevel.Newest), (Count(engine), engine.Format));
    }

    /// <summary>The flush has had its effect: the log is gone. Without its records the store would be empty.</summary>
    [Fact]
    public async Task A_manifest_whose_synced_end_is_zeroed_is_refused_or_loses_nothing()
    {
        var (killed, _, _) = await KilledAsync(new byte[100]);
        await killed.DisposeAsync();
        var manifest = Directory.GetFiles(_home.Path, "MANIFEST-*").Single();
        var (length, refused) = ((int)new FileInfo(manifest).Length, 0);
        foreach (var end in LogRecords.Ends(File.ReadAllBytes(manifest)))
        {
            await using var image = _home.Copy();
            Overwrite(Path.Combine(image.Path, Path.GetFileName(manifest)), end, length - end, 0);
            try
            {
                await using var engine = await image.OpenAsync();
                Assert.Equal(Synced + 1, Count(engine));
            }
            catch (StorageCorruptException)
            {
                refused++;
            }
        }

        Assert.NotEqual(0, refused);
    }

    /// <summary>The last batch may have been synced and acknowledged, and then have gone bad.</summary>
    [Fact]
    public async Task The_bytes_that_are_cut_are_kept()
    {
        var (image, log, synced) = await KilledAsync([.. Enumerable.Repeat((byte)7, 100_000)]);
        await using var disposed = image;
        Overwrite(log, synced + 40_000, Page, 0);
        var torn = File.ReadAllBytes(log)[(int)synced..];

        await (await image.OpenAsync()).DisposeAsync();
        await (await image.OpenAsync()).DisposeAsync();

        var kept = Assert.Single(CutBytes.KeptSince(image.Path, DateTimeOffset.MinValue));
        Assert.Equal($"cut-{Path.GetFileName(log)}-from-{synced}", Path.GetFileName(kept));
        Assert.Equal(torn, File.ReadAllBytes(kept));
        Assert.Empty(CutBytes.KeptSince(image.Path, File.GetLastWriteTimeUtc(kept)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(50_000)]
    public async Task Nothing_is_kept_of_a_write_that_a_kill_has_cut_short(int written)
    {
        var (image, log, synced) = await KilledAsync(new byte[100_000]);
        await using var disposed = image;
        File.WriteAllBytes(log, File.ReadAllBytes(log)[..((int)synced + written)]);

        await using var engine = await image.OpenAsync();

        Assert.Equal(Synced, Count(engine));
        Assert.Empty(CutBytes.KeptSince(image.Path, DateTimeOffset.MinValue));
    }

    [Fact]
    public void Only_the_beginnings_of_the_latest_cuts_are_kept()
    {
        var log = Path.Combine(Directory.CreateDirectory(_home.Path).FullName, "000004.log");
        for (var cut = 0; cut <= CutBytes.FilesMax; cut++)
        {
            File.WriteAllBytes(log, new byte[cut == CutBytes.FilesMax ? 2 * CutBytes.FileBytesMax : 100]);
            CutBytes.Move(log, from: cut);
            File.SetLastWriteTimeUtc(Path.Combine(_home.Path, $"cut-000004.log-from-{cut}"), DateTime.UnixEpoch.AddDays(cut));
        }

        var kept = CutBytes.KeptSince(_home.Path, DateTimeOffset.MinValue);
        Assert.Equal([99, 98, 97, CutBytes.FileBytesMax], kept.Select(static file => new FileInfo(file).Length));
    }

    private static void Overwrite(string file, long from, int length, byte filler)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Write);
        stream.Position = from;
        stream.Write([.. Enumerable.Repeat(filler, length)]);
    }

    private static int Count(RocksEngine engine) => Enumerable.Range(0, Synced + 1)
        .Count(row => engine.Get(StorageArea.Data, KeyOf(row), new ArrayBufferWriter<byte>(), cachedOnly: false) == GetResult.Found);

    /// <summary>A long key, so that the manifest's record of a table file spans several sectors.</summary>
    private static byte[] KeyOf(int row) => [.. Enumerable.Repeat((byte)(row + 1), 700)];

    /// <summary>Writes some rows and then one with the value, and copies the open store. The home store is then closed.</summary>
    /// <returns>The copy, its log, and the log's length before the last row.</returns>
    private async Task<(TemporaryStore Image, string Log, long SyncedBytes)> KilledAsync(byte[] lastValue)
    {
        await using var engine = TemporaryStore.Open(_home.Options with { SealAfter = Never }, static (_, right, to) => to.Write(right));
        await engine.RaiseFormatAsync(FormatLevel.Newest);
        var log = Directory.GetFiles(_home.Path, "*.log").Single();
        var syncedBytes = 0L;
        for (var row = 0; row <= Synced; row++)
        {
            syncedBytes = new FileInfo(log).Length;
            var batch = new StorageBatch();
            batch.Put(StorageArea.Data, KeyOf(row), row == Synced ? lastValue : KeyOf(row));
            await engine.CommitAsync(batch);
        }

        var image = _home.Copy();
        return (image, Path.Combine(image.Path, Path.GetFileName(log)), syncedBytes);
    }
}
