using System.Buffers;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>Reads the effective options back from RocksDB's OPTIONS file. This catches a setter that has no effect, or whose meaning changed in a new version,
/// before it loses data.</summary>
public sealed class RocksSettingsTests
{
    [Fact]
    public async Task The_options_that_keep_acknowledged_data_are_in_force()
    {
        var options = await Options();
        var database = options["DBOptions"];
        Assert.Equal("kTolerateCorruptedTailRecords", database["wal_recovery_mode"]);
        Assert.Equal("0", database["max_bgerror_resume_count"]);
        Assert.Equal("true", database["track_and_verify_wals_in_manifest"]);
        Assert.Equal("true", database["track_and_verify_wals"]);
        Assert.Equal("0", database["recycle_log_file_num"]);
        Assert.Equal("true", database["paranoid_checks"]);
        Assert.Equal("true", database["verify_sst_unique_id_in_manifest"]);
        Assert.Equal("false", database["allow_concurrent_memtable_write"]);
        Assert.Equal("false", database["manual_wal_flush"]);
        Assert.Equal("false", database["unordered_write"]);
    }

    [Theory]
    [InlineData(1, "2", "1")]
    [InlineData(6, "3", "3")]
    [InlineData(64, "16", "4")]
    public async Task Flushes_and_compactions_follow_the_cores(int cores, string jobs, string subcompactions)
    {
        var options = await Options(store => store with { Cores = cores });
        Assert.Equal(jobs, options["DBOptions"]["max_background_jobs"]);
        Assert.Equal(subcompactions, options["DBOptions"]["max_subcompactions"]);
    }

    [Fact]
    public async Task Only_rows_use_the_merge_operator()
    {
        var options = await Options();
        var data = options["CFOptions \"default\""];
        Assert.Contains("coterie.row.1", data["merge_operator"], StringComparison.Ordinal);

        // The engine itself collapses the merge operands of hot rows, because this RocksDB option would look up the key on every merge.
        Assert.Equal("0", data["max_successive_merges"]);
        Assert.Equal("nullptr", options["CFOptions \"local\""]["merge_operator"]);
    }

    [Fact]
    public async Task The_compaction_after_the_release_of_a_snapshot_is_turned_off() =>
        Assert.Equal($"{uint.MaxValue}", (await Options())["CFOptions \"default\""]["bottommost_file_compaction_delay"]);

    [Fact]
    public async Task Only_row_blocks_are_cached_on_write()
    {
        var options = await Options();
        Assert.Equal("kFlushAndCompaction", options["TableOptions/BlockBasedTable \"default\""]["prepopulate_block_cache"]);
        Assert.Equal("kDisable", options["TableOptions/BlockBasedTable \"raft\""]["prepopulate_block_cache"]);
    }

    [Fact]
    public async Task A_flushed_row_is_read_from_the_cache()
    {
        await using var home = new TemporaryStore();
        await using var engine = TemporaryStore.Open(home.Options, static (_, right, destination) => destination.Write(right));
        var batch = new StorageBatch();
        batch.Merge(StorageArea.Data, "a"u8, "b"u8);
        await engine.CommitAsync(batch);

        // A snapshot flushes the memtables.
        Assert.Equal(SnapshotResult.Made, await engine.SnapshotAsync("written"));
        Assert.Equal(GetResult.Found, engine.Get(StorageArea.Data, "a"u8, new ArrayBufferWriter<byte>(), cachedOnly: true));
    }

    [Fact]
    public async Task Removed_rows_leave_the_table_files_without_further_writes()
    {
        await using var home = new TemporaryStore();
        await using var engine = TemporaryStore.Open(home.Options, static (_, right, destination) => destination.Write(right));
        var (rows, removals, value) = (new StorageBatch(), new StorageBatch(), new byte[10_000]);
        new Random(1).NextBytes(value);
        for (byte key = 1; key <= 100; key++)
        {
            rows.Merge(StorageArea.Data, [key], value);
            removals.Delete(StorageArea.Data, [key]);
        }

        await engine.CommitAsync(rows);
        await engine.SnapshotAsync("written");
        Assert.True(Bytes() > 50 * value.Length);
        await engine.CommitAsync(removals);
        await engine.SnapshotAsync("removed");
        Assert.True(SpinWait.SpinUntil(() => Bytes() < value.Length, TimeSpan.FromMinutes(1)));

        long Bytes() => new DirectoryInfo(home.Path).GetFiles("*.sst").Sum(static file => file.Exists ? file.Length : 0);
    }

    private static async Task<Dictionary<string, Dictionary<string, string>>> Options(Func<RocksOptions, RocksOptions>? change = null)
    {
        await using var home = new TemporaryStore();
        await using (TemporaryStore.Open(change?.Invoke(home.Options) ?? home.Options, static (_, _, _) => { }))
        {
            var file = Directory.GetFiles(home.Path, "OPTIONS-*").Order(StringComparer.Ordinal).Last();
            var sections = new Dictionary<string, Dictionary<string, string>>(StringComparer.Ordinal);
            var section = new Dictionary<string, string>(StringComparer.Ordinal);
            foreach (var line in await File.ReadAllLinesAsync(file, TestContext.Current.CancellationToken))
            {
                var text = line.Trim();
                if (text.StartsWith('['))
                {
                    sections[text.Trim('[', ']')] = section = new Dictionary<string, string>(StringComparer.Ordinal);
                }
                else if (text.IndexOf('=', StringComparison.Ordinal) is > 0 and var at)
                {
                    section[text[..at]] = text[(at + 1)..];
                }
            }

            return sections;
        }
    }
}
