using System.Globalization;
using System.Text.RegularExpressions;

namespace Coterie.Cql.Binding;

/// <summary>Validates the sub-options of <c>compaction</c> and <c>compression</c> as Cassandra does.</summary>
internal static partial class SubOptionValues
{
    private const int Lz4LevelMax = 17;
    private const int ZstdLevelMin = -131_072;
    private const int ZstdLevelMax = 22;
    private const int FanFactorMin = 2;

    public static bool Fits(string name, string value) => name switch
    {
        "bucket_high" or "bucket_low" or "tombstone_threshold" => IsNumber(value, double.MaxValue),
        "min_compress_ratio" or "provide_overlapping_tombstones" or "class" => true,
        "sstable_growth" => IsNumber(value, 1),
        "enabled" or "log_all" or "only_purge_repaired_tombstones" or "single_sstable_uplevel" or "unchecked_tombstone_compaction"
            or "unsafe_aggressive_sstable_expiration" => bool.TryParse(value, out _),
        "base_shard_count" or "compaction_window_size" or "fanout_size" or "sstable_size_in_mb" => IsWhole(value, 1, int.MaxValue),
        "compaction_window_unit" => value.ToUpperInvariant() is "MINUTES" or "HOURS" or "DAYS",
        "timestamp_resolution" => value is "SECONDS" or "MILLISECONDS" or "MICROSECONDS" or "NANOSECONDS",
        "overlap_inclusion_method" => value.ToUpperInvariant() is "NONE" or "SINGLE" or "TRANSITIVE",
        "flush_size_override" or "target_sstable_size" => Size().IsMatch(value),
        "min_sstable_size" => IsWhole(value, 0, int.MaxValue) || Size().IsMatch(value),
        "scaling_parameters" => value.Split(',', StringSplitOptions.TrimEntries).All(IsScaling),
        "chunk_length_in_kb" => IsWhole(value, 1, int.MaxValue) && int.IsPow2(int.Parse(value, CultureInfo.InvariantCulture)),
        "lz4_compressor_type" => value is "fast" or "high",
        "lz4_high_compressor_level" => IsWhole(value, 1, Lz4LevelMax),
        "compression_level" => IsWhole(value, ZstdLevelMin, ZstdLevelMax),
        _ => IsWhole(value, 0, int.MaxValue),
    };

    private static bool IsWhole(string value, int least, int greatest) =>
        int.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) && number >= least && number <= greatest;

    private static bool IsNumber(string value, double greatest) =>
        double.TryParse(value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) && number <= greatest;

    /// <summary>A scaling parameter of unified compaction: N, L (leveled) or T (tiered) with a fan factor, or a signed number.</summary>
    private static bool IsScaling(string value) => value switch
    {
        "N" => true,
        ['L' or 'T', .. var factor] => char.IsAsciiDigit(factor.FirstOrDefault()) && IsWhole(factor, FanFactorMin, int.MaxValue),
        _ => IsWhole(value, int.MinValue, int.MaxValue),
    };

    [GeneratedRegex(@"^\s*\d+(\.\d+)?\s*([KMGT]i?)?B\s*$", RegexOptions.CultureInvariant)]
    private static partial Regex Size();
}
