using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using Coterie.Cql.Syntax;

namespace Coterie.Cql.Binding;

/// <summary>
/// Cassandra's storage options for a table. They are stored and shown, so that schemas load unchanged, but have no effect. Values that
/// Cassandra rejects are rejected too; otherwise the mistake would only surface when the schema is next loaded elsewhere.
/// </summary>
internal static class KeptOptions
{
    private const string CompressorPrefix = "org.apache.cassandra.io.compress.";
    private const string CompactionPrefix = "org.apache.cassandra.db.compaction.";
    private const int MinIndexIntervalDefault = 128;
    private const int MaxIndexIntervalDefault = 2048;
    private const int MinThresholdDefault = 4;
    private const int MaxThresholdDefault = 32;
    private const string BucketLowDefault = "0.5";
    private const string BucketHighDefault = "1.5";

    /// <summary>The lowest false-positive chance that Cassandra's Bloom filters support.</summary>
    private const double BloomFilterChanceMin = 6.71e-5;

    private static readonly FrozenDictionary<string, Action<OptionSyntax>> Checks = new Dictionary<string, Action<OptionSyntax>>(StringComparer.Ordinal)
    {
        ["additional_write_policy"] = static option => OptionValues.SpeculativeRetry(option),
        ["allow_auto_snapshot"] = static option => OptionValues.Boolean(option),
        ["bloom_filter_fp_chance"] = static option => OptionValues.Number(option, BloomFilterChanceMin, 1),
        ["caching"] = CheckCaching,
        ["cdc"] = static option => OptionValues.Boolean(option),
        ["compaction"] = CheckCompaction,
        ["compression"] = CheckCompression,
        ["crc_check_chance"] = static option => OptionValues.Number(option, 0, 1),
        ["extensions"] = static _ => { },
        ["incremental_backups"] = static option => OptionValues.Boolean(option),
        ["max_index_interval"] = static option => OptionValues.Integer(option, 1),
        ["memtable"] = static option => OptionValues.Constant(option),
        ["memtable_flush_period_in_ms"] = static option => OptionValues.Integer(option, 0),
        ["min_index_interval"] = static option => OptionValues.Integer(option, 1),

        // Options of other Cassandra versions and of compatible databases.
        ["dclocal_read_repair_chance"] = static _ => { },
        ["index_interval"] = static _ => { },
        ["nodesync"] = static _ => { },
        ["paxos_grace_seconds"] = static _ => { },
        ["populate_io_cache_on_flush"] = static _ => { },
        ["read_repair_chance"] = static _ => { },
        ["replicate_on_write"] = static _ => { },
        ["synchronous_updates"] = static _ => { },
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, string[]> Compressors = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
        ["LZ4Compressor"] = ["lz4_compressor_type", "lz4_high_compressor_level"],
        ["SnappyCompressor"] = [],
        ["DeflateCompressor"] = [],
        ["ZstdCompressor"] = ["compression_level"],
        ["NoopCompressor"] = [],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private static readonly string[] OfAllCompactions =
    [
        "enabled", "log_all", "max_threshold", "min_threshold", "only_purge_repaired_tombstones", "provide_overlapping_tombstones",
        "tombstone_compaction_interval", "tombstone_threshold", "unchecked_tombstone_compaction",
    ];

    private static readonly FrozenDictionary<string, string[]> Compactions = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
        ["SizeTieredCompactionStrategy"] = ["bucket_high", "bucket_low", "min_sstable_size"],
        ["LeveledCompactionStrategy"] = ["fanout_size", "single_sstable_uplevel", "sstable_size_in_mb"],
        ["TimeWindowCompactionStrategy"] =
        [
            "bucket_high", "bucket_low", "compaction_window_size", "compaction_window_unit", "expired_sstable_check_frequency_seconds", "min_sstable_size",
            "timestamp_resolution", "unsafe_aggressive_sstable_expiration",
        ],
        ["UnifiedCompactionStrategy"] =
        [
            "base_shard_count", "expired_sstable_check_frequency_seconds", "flush_size_override", "min_sstable_size", "overlap_inclusion_method",
            "scaling_parameters", "sstable_growth", "target_sstable_size", "unsafe_aggressive_sstable_expiration",
        ],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Validates the option's value. Returns false if the option is unknown.</summary>
    /// <exception cref="CqlSyntaxException">The value is of the wrong kind.</exception>
    /// <exception cref="CqlConfigurationException">The value is invalid.</exception>
    public static bool TryCheck(OptionSyntax option)
    {
        var isKnown = Checks.TryGetValue(option.Name, out var check);
        check?.Invoke(option);
        return isKnown;
    }

    /// <summary>Validates constraints that involve two options.</summary>
    public static void CheckTogether(ImmutableSortedDictionary<string, string> kept)
    {
        var least = NumberOr(kept.GetValueOrDefault("min_index_interval"), MinIndexIntervalDefault);
        var greatest = NumberOr(kept.GetValueOrDefault("max_index_interval"), MaxIndexIntervalDefault);
        if (greatest < least)
        {
            throw new CqlConfigurationException($"max_index_interval must be greater than or equal to min_index_interval ({least}) (got {greatest})");
        }
    }

    private static void CheckCaching(OptionSyntax option)
    {
        foreach (var (name, value) in OptionValues.Map(option))
        {
            var isRows = name == "rows_per_partition";
            if (!isRows && name != "keys")
            {
                throw new CqlConfigurationException($"Invalid caching sub-option {name}: only 'keys' and 'rows_per_partition' are allowed");
            }

            if (value.ToUpperInvariant() is not ("ALL" or "NONE") && !(isRows && uint.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _)))
            {
                throw new CqlConfigurationException($"Invalid value '{value}' for caching sub-option '{name}': only 'ALL', 'NONE'{(isRows ? " and numbers" : "")} are allowed");
            }
        }
    }

    private static void CheckCompression(OptionSyntax option)
    {
        var map = OptionValues.Map(option);
        if (map.Count == 0)
        {
            return;
        }

        if (map.Remove("enabled", out var enabled) && !enabled.Equals("true", StringComparison.OrdinalIgnoreCase))
        {
            if (map.Count > 0)
            {
                throw new CqlConfigurationException("If the 'enabled' option is set to false no other options must be specified");
            }

            return;
        }

        CheckClass("compression", map, Compressors, CompressorPrefix, ["chunk_length_in_kb", "min_compress_ratio"]);
        CheckValues("compression", map);
    }

    private static void CheckCompaction(OptionSyntax option)
    {
        var map = OptionValues.Map(option);
        CheckClass("compaction", map, Compactions, CompactionPrefix, OfAllCompactions);
        CheckValues("compaction", map);
        var least = NumberOr(map.GetValueOrDefault("min_threshold"), MinThresholdDefault);
        var greatest = NumberOr(map.GetValueOrDefault("max_threshold"), MaxThresholdDefault);
        if (least < 2 || greatest < least)
        {
            throw new CqlConfigurationException($"min_threshold must be at least 2 and at most max_threshold (got {least} and {greatest})");
        }

        var (low, high) = (map.GetValueOrDefault("bucket_low", BucketLowDefault), map.GetValueOrDefault("bucket_high", BucketHighDefault));
        if (double.Parse(high, CultureInfo.InvariantCulture) <= double.Parse(low, CultureInfo.InvariantCulture))
        {
            throw new CqlConfigurationException($"bucket_high must be greater than bucket_low (got {high} and {low})");
        }
    }

    private static void CheckValues(string option, Dictionary<string, string> map)
    {
        if (map.FirstOrDefault(static pair => !SubOptionValues.Fits(pair.Key, pair.Value)) is { Key: { } name, Value: var value })
        {
            throw new CqlConfigurationException($"Invalid value '{value}' for {option} sub-option '{name}'");
        }
    }

    /// <param name="known">The known classes, each with its class-specific options.</param>
    /// <param name="common">The options that every class accepts.</param>
    private static void CheckClass(string option, Dictionary<string, string> map, FrozenDictionary<string, string[]> known, string prefix, string[] common)
    {
        if (!map.TryGetValue("class", out var name) || name.Length == 0)
        {
            throw new CqlConfigurationException($"Missing sub-option 'class' for the '{option}' option");
        }

        if (!known.TryGetValue(name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : name, out var own))
        {
            throw new CqlConfigurationException($"Unable to find the {option} class '{name}'");
        }

        if (map.Keys.FirstOrDefault(key => key != "class" && !common.Contains(key, StringComparer.Ordinal) && !own.Contains(key, StringComparer.Ordinal)) is { } unknown)
        {
            throw new CqlConfigurationException($"Properties specified [{unknown}] are not understood by {name}");
        }
    }

    private static int NumberOr(string? text, int otherwise) =>
        int.TryParse(text?.Trim('\''), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : otherwise;
}
