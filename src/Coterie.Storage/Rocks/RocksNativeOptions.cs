using System.Runtime.InteropServices;

namespace Coterie.Storage.Rocks;

/// <summary>The setters of RocksDB's C interface that <see cref="RocksSettings"/> uses.</summary>
internal static unsafe partial class RocksNativeOptions
{
    private const string Library = RocksLibrary.Name;

    [LibraryImport(Library)]
    internal static partial nint rocksdb_options_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_bottommost_file_compaction_delay(nint options, uint seconds);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_create_if_missing(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_create_missing_column_families(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_paranoid_checks(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_wal_recovery_mode(nint options, int mode);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_bgerror_resume_count(nint options, int count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_track_and_verify_wals_in_manifest(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_track_and_verify_wals(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_verify_sst_unique_id_in_manifest(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_recycle_log_file_num(nint options, nuint count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_allow_concurrent_memtable_write(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_background_jobs(nint options, int count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_subcompactions(nint options, uint count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_open_files(nint options, int count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_target_file_size_multiplier(nint options, int factor);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_total_wal_size(nint options, ulong bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_bytes_per_sync(nint options, ulong bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_info_log_level(nint options, int level);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_manifest_file_size(nint options, nuint bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_manifest_space_amp_pct(nint options, int percent);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_log_file_size(nint options, nuint bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_keep_log_file_num(nint options, nuint count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_skip_stats_update_on_db_open(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_sst_file_manager(nint options, nint manager);

    // Column families.
    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_memtable_vector_rep(nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_write_buffer_size(nint options, nuint bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_max_write_buffer_number(nint options, int count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_disable_auto_compactions(nint options, int isDisabled);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_level0_slowdown_writes_trigger(nint options, int files);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_level0_stop_writes_trigger(nint options, int files);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_soft_pending_compaction_bytes_limit(nint options, nuint bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_compression(nint options, int compression);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_bottommost_compression(nint options, int compression);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_bottommost_compression_options(
        nint options, int windowBits, int level, int strategy, int dictionaryBytes, byte enabled);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_add_compact_on_deletion_collector_factory_del_ratio(
        nint options, nuint window, nuint deletions, double ratio);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_memtable_prefix_bloom_size_ratio(nint options, double ratio);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_memtable_whole_key_filtering(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_merge_operator(nint options, nint mergeOperator);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_mergeoperator_create(
        nint state,
        delegate* unmanaged[Cdecl]<nint, void> destructor,
        delegate* unmanaged[Cdecl]<nint, byte*, nuint, byte*, nuint, byte**, nuint*, int, byte*, nuint*, byte*> fullMerge,
        delegate* unmanaged[Cdecl]<nint, byte*, nuint, byte**, nuint*, int, byte*, nuint*, byte*> partialMerge,
        delegate* unmanaged[Cdecl]<nint, byte*, nuint, void> deleteValue,
        delegate* unmanaged[Cdecl]<nint, byte*> name);

    // Tables.
    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_block_based_table_factory(nint options, nint table);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_block_based_options_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_set_block_cache(nint options, nint cache);

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_set_filter_policy(nint options, nint policy);

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_set_prepopulate_block_cache(nint options, int which);

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_set_index_type(nint options, int type);

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_set_partition_filters(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_set_pin_l0_filter_and_index_blocks_in_cache(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_filterpolicy_create_bloom_full(double bitsPerKey);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_cache_create_lru(nuint bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_cache_destroy(nint cache);

    // Space.
    [LibraryImport(Library)]
    internal static partial nint rocksdb_create_default_env();

    [LibraryImport(Library)]
    internal static partial void rocksdb_env_destroy(nint env);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_sst_file_manager_create(nint env);

    [LibraryImport(Library)]
    internal static partial void rocksdb_sst_file_manager_destroy(nint manager);

    [LibraryImport(Library)]
    internal static partial ulong rocksdb_sst_file_manager_get_total_size(nint manager);

    [LibraryImport(Library)]
    internal static partial void rocksdb_sst_file_manager_set_max_allowed_space_usage(nint manager, ulong bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_sst_file_manager_set_compaction_buffer_size(nint manager, ulong bytes);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial void rocksdb_set_options_cf(nint db, nint family, int count, string[] keys, string[] values, byte** error);
}
