using System.Buffers;
using Coterie.Backups;
using Coterie.Backups.Catalog;
using Coterie.Backups.Restores;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Host.Tests.Backups;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests.Restores;

/// <summary>
/// Tests reading a backup of three equal parts. In each, ten files hold a hundred of the tokens 0 to 999 each, and one more file,
/// in level 0, deletes the tokens 150 to 549.
/// </summary>
public sealed class BackupReaderTests : IAsyncLifetime
{
    private const int FileBytes = 100_000;

    private static readonly long[] Live = [.. Enumerable.Range(0, 1_000).Where(static token => token is < 150 or >= 550)];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-reader-");
    private List<PartFile> _files = [];
    private ScratchFiles _scratch = null!;
    private long _spareBytes = 1L << 40;
    private long _heldBytesMax;

    private RocksBackupDisk Disk => new(_directory.FullName, engine: null, NullLogger.Instance);

    private long HeldBytes =>
        _directory.CreateSubdirectory("scratch").EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);

    public async ValueTask InitializeAsync()
    {
        _scratch = new ScratchFiles(Disk, PathOf("scratch"), () => ScratchFiles.ReserveBytes + _spareBytes - HeldBytes);
        var options = new RocksOptions { Path = PathOf("store") };
        await using var engine = RocksEngine.Open(options, RowMerge.Merge, NullLogger<RocksEngine>.Instance);
        var value = new byte[FileBytes / 100];
        foreach (var tokens in Enumerable.Range(0, 1_000).Chunk(100))
        {
            using var file = engine.Ingestion.Create(PathOf($"rows{tokens[0]}"));
            foreach (var token in tokens)
            {
                new Random(token).NextBytes(value);
                file.Add([.. KeyOf(token), 1], value, merges: false);
            }

            Assert.Null(file.Finish() ?? engine.Ingestion.Ingest(PathOf($"rows{tokens[0]}")));
        }

        var batch = new StorageBatch();
        batch.DeleteRange(StorageArea.Data, KeyOf(150), KeyOf(550));
        await engine.CommitAsync(batch);
        using var snapshot = await engine.TemporarySnapshotAsync();
        var rows = RowFiles.Of(snapshot.Path, RowMerge.Merge, NullLogger.Instance).ToDictionary(static file => file.Name, FileRows.Of);
        foreach (var file in new DirectoryInfo(snapshot.Path).GetFiles())
        {
            var checksum = CheckedJson.ChecksumOf(await File.ReadAllBytesAsync(file.FullName));
            _files.Add(new PartFile(file.Name, file.Length, checksum, Rows: rows.GetValueOrDefault(file.Name)));
            for (var node = 1; node <= 3; node++)
            {
                file.CopyTo(Path.Combine(_directory.CreateSubdirectory($"one/{node}/store").FullName, file.Name));
            }
        }
    }

    public ValueTask DisposeAsync()
    {
        _directory.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_slice_fetches_only_its_files_and_the_next_slice_reuses_them()
    {
        var reader = Reader();

        Assert.Equal([701, 702], await TokensAsync(reader, 700, 702));
        Assert.Equal([703], await TokensAsync(reader, 702, 703));

        var needed = _files.Where(static file => file.Rows is not { Level: > 0 }).Append(FileAt(700));
        Assert.Equal(3 * needed.Sum(static file => file.Length), _scratch.FetchedBytes);
    }

    [Theory]
    [InlineData(120, 170)]
    [InlineData(220, 270)]
    [InlineData(98, 99)]
    [InlineData(-9, -1)]
    public async Task A_slice_may_end_in_a_range_deletion_or_between_files(long after, long end)
    {
        var reader = Reader();

        Assert.Equal(Live.Where(token => token > after && token <= end), await TokensAsync(reader, after, end));
        Assert.Empty(reader.Notes);
    }

    [Fact]
    public async Task A_backup_is_read_with_less_space_than_it_takes()
    {
        _spareBytes = 9 * FileBytes;

        Assert.Equal(Live, await TokensAsync(Reader()));
        Assert.InRange(_heldBytesMax, FileBytes, _spareBytes);
    }

    [Fact]
    public async Task Nothing_is_fetched_into_the_reserve_of_the_disk()
    {
        _spareBytes = FileBytes;

        var refusal = await Assert.ThrowsAsync<IOException>(() => TokensAsync(Reader()));

        Assert.Contains("MiB of free space", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, HeldBytes);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(150)]
    [InlineData(500)]
    [InlineData(900)]
    public async Task A_file_that_the_descriptions_leave_out_is_an_error(int first)
    {
        var absent = FileAt(first);
        _files = _files.FindAll(file => file != absent);

        var failure = await Assert.ThrowsAsync<BackupException>(() => TokensAsync(Reader()));

        Assert.Contains(absent.Name, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(KeyspaceConsistency.Eventual)]
    [InlineData(KeyspaceConsistency.Global)]
    public async Task Parts_that_are_damaged_in_different_places_still_give_all_rows(KeyspaceConsistency consistency)
    {
        Damage(1, 600);
        File.Delete(PathOf($"one/2/store/{FileAt(800).Name}"));
        var reader = Reader(consistency);

        Assert.Equal(Live, await TokensAsync(reader));
        Assert.Contains($"{FileAt(600).Name} is damaged", reader.Notes[0], StringComparison.Ordinal);
        Assert.False(reader.LacksRowsOf(default));
    }

    [Fact]
    public async Task Damage_in_a_majority_fails_and_an_incomplete_restore_loses_only_those_files()
    {
        Damage(1, 600);
        Damage(2, 600);
        var failure = await Assert.ThrowsAsync<BackupException>(() => TokensAsync(Reader(), 599, 699));
        Assert.Contains($"one/2/store/{FileAt(600).Name} is damaged", failure.Message, StringComparison.Ordinal);

        Array.ForEach([1, 2, 3], node => Damage(node, 800));
        var reader = Reader(incomplete: true);

        Assert.Equal(Live.Where(static token => token / 100 != 8), await TokensAsync(reader));
        Assert.Contains(reader.Notes, static note => note.StartsWith("shop.a may lack rows", StringComparison.Ordinal));
        Assert.True(reader.LacksRowsOf(default));
    }

    [Fact]
    public async Task A_directory_is_read_in_place_and_only_the_contact_node_passes_over_its_damage()
    {
        Damage(1, 600);
        var reader = Reader(inPlace: true);

        await Assert.ThrowsAsync<IOException>(() => TokensAsync(Reader(inPlace: true, isContact: false)));
        Assert.Equal(Live, await TokensAsync(reader));
        Assert.Contains(FileAt(600).Name, Assert.Single(reader.Notes), StringComparison.Ordinal);
        Assert.Equal(0, _scratch.FetchedBytes);
    }

    private static byte[] KeyOf(long token)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.WriteTokenStart(default, new Token(token), key);
        return key.WrittenSpan.ToArray();
    }

    private string PathOf(string name) => Path.Combine(_directory.FullName, name);

    private PartFile FileAt(long first) => _files.Single(file => file.Rows?.FirstToken == first);

    private void Damage(int node, long first)
    {
        using var file = File.OpenHandle(PathOf($"one/{node}/store/{FileAt(first).Name}"), access: FileAccess.Write);
        RandomAccess.Write(file, new byte[16], FileBytes / 2);
    }

    private BackupReader Reader(
        KeyspaceConsistency consistency = KeyspaceConsistency.Eventual,
        bool incomplete = false,
        bool inPlace = false,
        bool isContact = true)
    {
        var metadata = Members.Of(Members.Node(1), Members.Node(2), Members.Node(3)).WithShop(replicas: 3, consistency, "a");
        var description = PartDescription.Of("one", default, metadata, metadata, default, []) with { Files = _files, Pooled = !inPlace };
        var store = new DirectoryStore(_directory.FullName);
        var parts = Enumerable.Range(1, 3).Select(node => new BackupPart(store, $"one/{node}", Members.Id(node), description, metadata));
        var plan = new RestorePlan(new RestoreRequest("", [], Incomplete: incomplete), [.. parts], metadata);
        return new BackupReader(plan, Disk, _scratch, isContact);
    }

    private async Task<List<long>> TokensAsync(BackupReader reader, long after = long.MinValue, long end = long.MaxValue)
    {
        var (tokens, table) = (new List<long>(), reader.Plan.Tables[0].Schema);
        for (var position = new Token(after); position.Value < end;)
        {
            position = await reader.ReadAsync(table, () => position, new Token(end), ReadAsync, TestContext.Current.CancellationToken);
        }

        return tokens;

        Task ReadAsync(Stretch stretch)
        {
            _heldBytesMax = Math.Max(_heldBytesMax, HeldBytes);

            // A failed attempt may already have written its rows, so they must be right too.
            Assert.Empty(tokens.Except(Live));
            tokens.RemoveAll(token => token > stretch.After.Value);
            using var rows = new MergedRows(stretch.Cursors);
            while (rows.MoveNext())
            {
                tokens.Add(DataKey.TokenOf(rows.Key).Value);
            }

            return Task.CompletedTask;
        }
    }
}
