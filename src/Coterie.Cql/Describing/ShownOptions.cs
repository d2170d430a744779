using System.Globalization;
using Coterie.Model.Schema;

namespace Coterie.Cql.Describing;

/// <summary>A table's options as Cassandra shows them, including those without effect. Unset options get Cassandra's defaults.</summary>
public sealed class ShownOptions(TableOptions options)
{
    private const string CompactionPrefix = "org.apache.cassandra.db.compaction.";
    private const string CompressionPrefix = "org.apache.cassandra.io.compress.";

    public string SpeculativeRetry => Constant(TableOptions.SpeculativeRetryName) ?? RetryPolicyText.Of(options.SpeculativeRetry);

    public string AdditionalWritePolicy => Constant("additional_write_policy") is not { } written ? "99p" : RetryPolicyText.Read(written)?.Shown ?? written;

    public string ReadRepair => options.ReadRepair.ToString().ToUpperInvariant();

    public string Text(string name, string otherwise) => Constant(name) ?? otherwise;

    /// <summary>The option's value; null if it was not given.</summary>
    public bool? Boolean(string name) => Constant(name)?.ToUpperInvariant() switch
    {
        "TRUE" or "1" or "YES" => true,
        "FALSE" or "0" or "NO" => false,
        _ => null,
    };

    public int Int(string name, int otherwise) =>
        int.TryParse(Constant(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value) ? value : otherwise;

    public double Double(string name, double otherwise) =>
        double.TryParse(Constant(name), NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : otherwise;

    public double BloomFilterChance() =>
        Double("bloom_filter_fp_chance", Compaction()["class"].EndsWith("LeveledCompactionStrategy", StringComparison.Ordinal) ? 0.1 : 0.01);

    public Dictionary<string, string> Caching()
    {
        var given = Map("caching");
        return new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["keys"] = given is null ? "ALL" : given.GetValueOrDefault("keys", "NONE").ToUpperInvariant(),
            ["rows_per_partition"] = given?.GetValueOrDefault("rows_per_partition") is { } rows and not "0" ? rows.ToUpperInvariant() : "NONE",
        };
    }

    public Dictionary<string, string> Compaction()
    {
        var shown = WithClass(Map("compaction"), "SizeTieredCompactionStrategy", CompactionPrefix);
        if (!shown["class"].EndsWith("UnifiedCompactionStrategy", StringComparison.Ordinal))
        {
            shown.TryAdd("max_threshold", "32");
            shown.TryAdd("min_threshold", "4");
        }

        return shown;
    }

    public Dictionary<string, string> Compression()
    {
        var given = Map("compression");
        if (given is not null && (given.Count == 0 || given.GetValueOrDefault("enabled", "true").Equals("false", StringComparison.OrdinalIgnoreCase)))
        {
            return new Dictionary<string, string>(StringComparer.Ordinal) { ["enabled"] = "false" };
        }

        var shown = WithClass(given, "LZ4Compressor", CompressionPrefix);
        shown.TryAdd("chunk_length_in_kb", "16");
        return shown;
    }

    private static Dictionary<string, string> WithClass(IReadOnlyDictionary<string, string>? given, string otherwise, string prefix)
    {
        var shown = new Dictionary<string, string>(given ?? new Dictionary<string, string>(), StringComparer.Ordinal);
        var name = shown.GetValueOrDefault("class", otherwise);
        shown["class"] = name.Contains('.', StringComparison.Ordinal) ? name : prefix + name;
        return shown;
    }

    private string? Constant(string name) => options.Extra.TryGetValue(name, out var text) ? KeptOptionText.Constant(text) : null;

    private IReadOnlyDictionary<string, string>? Map(string name) => options.Extra.TryGetValue(name, out var text) ? KeptOptionText.Map(text) : null;
}
