using Coterie.Contracts;
using Coterie.Model.Formats;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>A padded log keeps its size during most syncs, and a torn write into it is still told from damage.</summary>
public sealed class LogPaddingTests : IAsyncDisposable
{
    private const int Sector = TornRecord.SectorBytes;

    private readonly TemporaryStore _store = new();
    private readonly RocksEngine _engine;
    private int _writes;

    public LogPaddingTests() => _engine = TemporaryStore.Open(_store.Options with { SealAfter = TimeSpan.FromHours(1) }, ByteSetJoin.Merge);

    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Theory]
    [InlineData(9, 60)]
    [InlineData(10, 3)]
    public async Task The_log_grows_by_blocks_once_earlier_versions_need_not_open_it(byte level, int sizes)
    {
        await FillAsync(level);
        var seen = new HashSet<long>();
        for (var i = 0; i < 60; i++)
        {
            await WriteAsync();
            seen.Add(new FileInfo(LogOf(_store)).Length);
        }

        Assert.Equal(sizes, seen.Count);
        await using var killed = _store.Copy();
        Assert.Equal(_writes, await CountAsync(killed.Options));
    }

    [Fact]
    public async Task A_write_of_which_any_sectors_are_missing_is_dropped_alone()
    {
        var before = await FillAsync();
        await WriteAsync();
        var after = ReadLog();
        var changed = Enumerable.Range(0, after.Length).Where(at => before[at] != after[at]).GroupBy(static at => at / Sector).ToList();
        Assert.Equal(3, changed.Count);
        for (var missing = 1; missing < 1 << changed.Count; missing++)
        {
            var torn = after.ToArray();
            foreach (var at in changed.Where((_, i) => (missing & (1 << i)) != 0).SelectMany(static sector => sector))
            {
                torn[at] = before[at];
            }

            await using var image = ImageWith(torn);
            Assert.Equal(_writes - 1, await CountAsync(image.Options));
        }
    }

    [Theory]
    [InlineData(0x00, 0)]
    [InlineData(0xFF, 0)]
    [InlineData(LogPadding.Filler, 2_000)]
    public async Task Overwritten_records_are_refused_as_damage(byte damage, int intactBytesAfter)
    {
        var log = await FillAsync();
        var end = log.AsSpan().LastIndexOfAnyExcept(LogPadding.Filler) - intactBytesAfter;
        log.AsSpan((end / Sector * Sector) - (4 * Sector), 5 * Sector).Fill(damage);
        await using var image = ImageWith(log);
        await image.RefusedAsync(LogOf(image));
        Assert.Equal(log.Length, new FileInfo(LogOf(image)).Length);
    }

    [Fact]
    public async Task A_length_that_points_into_the_padding_is_refused_if_a_record_follows()
    {
        var record = (await FillAsync()).AsSpan().LastIndexOfAnyExcept(LogPadding.Filler) + 1;
        await WriteAsync();
        await WriteAsync();
        var log = ReadLog();
        log[record + 5] ^= 0x10;
        await using var image = ImageWith(log);
        await image.RefusedAsync(LogOf(image));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Padding_in_an_earlier_log_does_not_hide_the_next_log(bool mayHaveLostTail)
    {
        await FillAsync();
        await using var image = _store.Copy();

        // The snapshot's flush begins a new log. The image is that of a crash before the flush had an effect.
        await _engine.SnapshotAsync("flushed");
        await WriteAsync();
        File.Copy(LogOf(_store), Path.Combine(image.Path, Path.GetFileName(LogOf(_store))));
        Assert.Equal(_writes, await CountAsync(image.Options with { MayHaveLostTail = mayHaveLostTail }));
    }

    /// <summary>Snapshots are opened read-only, so nothing would remove their padding.</summary>
    [Fact]
    public async Task Snapshots_taken_during_writes_have_no_padding()
    {
        await FillAsync();
        for (var (tries, padded) = (0, 0); tries < 20 && padded < 3; tries++)
        {
            var taking = _engine.TemporarySnapshotAsync();
            while (!taking.IsCompleted)
            {
                await WriteAsync(LogFormat.BlockBytes);
                await WriteAsync();
            }

            using var snapshot = await taking;
            foreach (var name in Directory.GetFiles(snapshot.Path, "*.log"))
            {
                await using var log = File.OpenRead(name);
                Assert.Null(LogDamage.Find(log));
                padded += log.Length > LogFormat.BlockBytes ? 1 : 0;
            }
        }
    }

    private static string LogOf(TemporaryStore store) => Directory.GetFiles(store.Path, "*.log").Max(StringComparer.Ordinal)!;

    private static async Task<int> CountAsync(RocksOptions options)
    {
        await using var engine = TemporaryStore.Open(options, ByteSetJoin.Merge);
        using var cursor = engine.Scan(StorageArea.Data, [], [0xFF, 0xFF], reverse: false);
        var count = 0;
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }

    private byte[] ReadLog() => File.ReadAllBytes(LogOf(_store));

    private TemporaryStore ImageWith(byte[] log)
    {
        var image = _store.Copy();
        File.WriteAllBytes(LogOf(image), log);
        return image;
    }

    /// <summary>Writes into the log's second block, and returns the log.</summary>
    private async Task<byte[]> FillAsync(byte level = 10)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "logs are padded only on Linux");
        await _engine.RaiseFormatAsync(new FormatLevel(level));
        while (_writes < 40)
        {
            await WriteAsync();
        }

        return ReadLog();
    }

    private async Task WriteAsync(int bytes = 1_000)
    {
        var batch = new StorageBatch();
        batch.Put(StorageArea.Data, BitConverter.GetBytes(_writes++), [.. Enumerable.Repeat((byte)1, bytes)]);
        await _engine.CommitAsync(batch);

        // Leaves the commit thread, on which the continuation runs.
        await Task.Yield();
    }
}
