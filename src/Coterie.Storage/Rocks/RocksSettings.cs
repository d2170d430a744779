using Microsoft.Extensions.Logging;
using static Coterie.Storage.Rocks.RocksNativeOptions;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Every RocksDB setting that differs from its default, with the reason. Defaults that lose acknowledged data are marked. Owns the native
/// option objects; the database keeps what it needs from them.
/// </summary>
internal sealed class RocksSettings : IDisposable
{
    // rocksdb/options.h: WALRecoveryMode, CompressionType; rocksdb/env.h: InfoLogLevel.
    private const int TolerateCorruptedTailRecords = 0;
    private const int PointInTime = 2;
    private const int Lz4 = 4;
    private const int Zstandard = 7;
    private const int Warn = 2;

    // rocksdb/compression_type.h: CompressionOptions.
    private const int DefaultWindowBits = -14;

    // rocksdb/table.h: PrepopulateBlockCache.
    private const int NothingWritten = 0;
    private const int FlushesAndCompactions = 2;

    // rocksdb/table.h: IndexType.
    private const int TwoLevelIndex = 2;

    public const int Level0FilesMax = 36;
    private const double BloomBitsPerKey = 10;
    private const double DeletionShareMax = 0.25;
    private const long LocalWriteBufferBytes = 4L * 1024 * 1024;
    private const long HintsWriteBufferBytes = 8L * 1024 * 1024;
    private const long MarkWriteBufferBytes = 64L * 1024;

    private readonly nint _cache;
    private readonly nint _env;

    public RocksSettings(RocksOptions options, RowMergeFunction merge, ILogger logger, bool create)
    {
        _cache = rocksdb_cache_create_lru((nuint)options.BlockCacheBytes);
        _env = rocksdb_create_default_env();
        TableFiles = rocksdb_sst_file_manager_create(_env);
        Database = DatabaseOptions(options, create);
        Families = new nint[StorageAreas.Count];
        Families[(int)StorageArea.Data] = FamilyOptions(options.WriteBufferBytes, FlushesAndCompactions);
        Families[(int)StorageArea.Local] = FamilyOptions(Math.Min(options.WriteBufferBytes, LocalWriteBufferBytes));
        Families[(int)StorageArea.Hints] = FamilyOptions(Math.Min(options.WriteBufferBytes, HintsWriteBufferBytes));
        Families[(int)StorageArea.Raft] = FamilyOptions(options.WriteBufferBytes);
        Families[(int)StorageArea.Trees] = FamilyOptions(Math.Min(options.WriteBufferBytes, LocalWriteBufferBytes));

        // Most writes store their leaf's record, and only a start reads them. A memtable that is sorted when it is flushed costs least.
        rocksdb_options_set_memtable_vector_rep(Families[(int)StorageArea.Trees]);
        rocksdb_options_set_memtable_prefix_bloom_size_ratio(Families[(int)StorageArea.Trees], 0);
        Families[(int)StorageArea.Indexes] = FamilyOptions(options.WriteBufferBytes);
        Families[(int)StorageArea.Agreements] = FamilyOptions(options.WriteBufferBytes, FlushesAndCompactions);
        Array.ForEach(Families, family => rocksdb_options_set_disable_auto_compactions(family, options.CompactionDamage is null ? 0 : 1));
        Mark = FamilyOptions(MarkWriteBufferBytes);
        rocksdb_options_set_merge_operator(Families[(int)StorageArea.Data], RocksMergeOperator.Create(merge, logger, out var mergeOperator));
        MergeOperator = mergeOperator;

        // A sweep's deletions are small, so by their size they would stay above the rows that they remove. Compacts such files at once.
        rocksdb_options_add_compact_on_deletion_collector_factory_del_ratio(Families[(int)StorageArea.Data], 0, 0, DeletionShareMax);

        // Zstandard for the last level, which holds most rows, and so for ingested files. JSON takes a third less space than with LZ4.
        // Each block names its compression, and every version's library reads both, so this needs no format level.
        if (options.ZstandardLevel is { } level)
        {
            var rows = Families[(int)StorageArea.Data];
            rocksdb_options_set_bottommost_compression(rows, Zstandard);
            rocksdb_options_set_bottommost_compression_options(rows, DefaultWindowBits, level, strategy: 0, dictionaryBytes: 0, enabled: 1);
        }
    }

    public nint Database { get; }

    /// <summary>RocksDB's SST file manager.</summary>
    public nint TableFiles { get; }

    /// <summary>The options of each area's column family, indexed by area.</summary>
    public nint[] Families { get; }

    /// <summary>The options of the empty column families that record the format level in their names.</summary>
    public nint Mark { get; }

    public RocksMergeOperator MergeOperator { get; }

    public void Dispose()
    {
        rocksdb_options_destroy(Database);
        foreach (var family in Families)
        {
            rocksdb_options_destroy(family);
        }

        rocksdb_options_destroy(Mark);
        rocksdb_sst_file_manager_destroy(TableFiles);
        rocksdb_env_destroy(_env);
        rocksdb_cache_destroy(_cache);
    }

    private nint DatabaseOptions(RocksOptions options, bool create)
    {
        var database = rocksdb_options_create();
        rocksdb_options_set_create_if_missing(database, create ? (byte)1 : (byte)0);
        rocksdb_options_set_create_missing_column_families(database, 1);

        // The default, point-in-time recovery, silently drops acknowledged writes after the first damaged record. It is used only if the
        // log's tail was never promised to be durable.
        rocksdb_options_set_wal_recovery_mode(database, options.MayHaveLostTail ? PointInTime : TolerateCorruptedTailRecords);

        // The default retries forever after a failed write or sync. A failed sync must never be retried.
        rocksdb_options_set_max_bgerror_resume_count(database, 0);

        // Off by default, in which case a log that is missing, or shorter than its synced length, goes unnoticed.
        rocksdb_options_set_track_and_verify_wals_in_manifest(database, 1);
        rocksdb_options_set_track_and_verify_wals(database, 1);

        // In a recycled log, old records past the end would look like a damaged tail, which is tolerated.
        rocksdb_options_set_recycle_log_file_num(database, 0);
        rocksdb_options_set_paranoid_checks(database, 1);
        rocksdb_options_set_verify_sst_unique_id_in_manifest(database, 1);

        // With the SST file manager, RocksDB resumes within seconds once space is free. Without it, a "no space" error lasts until a reopen.
        rocksdb_options_set_sst_file_manager(database, TableFiles);

        // There is only one writer, and RocksDB never inserts merges concurrently.
        rocksdb_options_set_allow_concurrent_memtable_write(database, 0);
        rocksdb_options_set_max_background_jobs(database, options.BackgroundJobs);
        rocksdb_options_set_max_subcompactions(database, (uint)options.Subcompactions);
        rocksdb_options_set_max_open_files(database, options.OpenFilesMax);
        rocksdb_options_set_max_total_wal_size(database, (ulong)options.LogBytesMax);

        // Every backup copies the manifest, which by default grows to 1 GiB. It is rewritten once it is over this size and has doubled.
        rocksdb_options_set_max_manifest_file_size(database, 256 * 1024);
        rocksdb_options_set_max_manifest_space_amp_pct(database, 100);

        // Syncs large files incrementally, so that syncing one does not delay a commit's fsync.
        rocksdb_options_set_bytes_per_sync(database, 1024 * 1024);
        rocksdb_options_set_skip_stats_update_on_db_open(database, 1);
        rocksdb_options_set_info_log_level(database, Warn);
        rocksdb_options_set_max_log_file_size(database, 4 * 1024 * 1024);
        rocksdb_options_set_keep_log_file_num(database, 4);
        return database;
    }

    /// <param name="cached">Which new files have their blocks cached when written, rather than on first read.</param>
    private nint FamilyOptions(long writeBufferBytes, int cached = NothingWritten)
    {
        var family = rocksdb_options_create();
        rocksdb_options_set_write_buffer_size(family, (nuint)writeBufferBytes);
        rocksdb_options_set_max_write_buffer_number(family, 2);
        rocksdb_options_set_compression(family, Lz4);

        // Equal triggers make RocksDB stop writes instead of slowing them. RocksWriter waits out the stall, since RocksDB would wait even on a full disk.
        rocksdb_options_set_level0_slowdown_writes_trigger(family, Level0FilesMax);
        rocksdb_options_set_level0_stop_writes_trigger(family, Level0FilesMax);
        rocksdb_options_set_soft_pending_compaction_bytes_limit(family, 0);

        // By default, releasing a read's snapshot makes RocksDB rewrite the files of the last level, only to clear their sequence numbers.
        rocksdb_options_set_bottommost_file_compaction_delay(family, uint.MaxValue);

        // Deeper levels get larger files, so that all files of a terabyte can stay open. Opening one costs a read several disk reads.
        rocksdb_options_set_target_file_size_multiplier(family, 2);

        // Bloom filters on memtables and files make lookups of absent keys cheap: each point read looks for a partition header that rarely exists.
        rocksdb_options_set_memtable_prefix_bloom_size_ratio(family, 0.02);
        rocksdb_options_set_memtable_whole_key_filtering(family, 1);
        var table = rocksdb_block_based_options_create();
        rocksdb_block_based_options_set_block_cache(table, _cache);
        rocksdb_block_based_options_set_filter_policy(table, rocksdb_filterpolicy_create_bloom_full(BloomBitsPerKey));

        // By default, each open file's whole index and filter stay in memory, outside the cache. In blocks of 4 KiB they are cached like
        // rows. Those of the few level-0 files, which every read consults, are pinned there. The top levels stay outside: charging them
        // to the cache would also charge the whole indexes and filters of files from before 0.11.0, and leave no room for rows.
        rocksdb_block_based_options_set_index_type(table, TwoLevelIndex);
        rocksdb_block_based_options_set_partition_filters(table, 1);
        rocksdb_block_based_options_set_pin_l0_filter_and_index_blocks_in_cache(table, 1);

        // Caches the blocks of new files; otherwise most rows would be read from disk again after each flush or compaction. Blocks that are never read are
        // evicted first; half of the cache is reserved for blocks that were read twice.
        rocksdb_block_based_options_set_prepopulate_block_cache(table, cached);
        rocksdb_options_set_block_based_table_factory(family, table);
        rocksdb_block_based_options_destroy(table);
        return family;
    }
}
