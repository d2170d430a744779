using System.Globalization;

namespace Coterie.Model.Schema;

/// <summary>Parses and formats the options <c>speculative_retry</c> and <c>additional_write_policy</c>.</summary>
public static class RetryPolicyText
{
    private static readonly (string Suffix, SpeculativeRetryKind Kind, double Max)[] Numbers =
    [
        ("PERCENTILE", SpeculativeRetryKind.Percentile, 100), ("MS", SpeculativeRetryKind.FixedMilliseconds, 86_400_000), ("P", SpeculativeRetryKind.Percentile, 100),
    ];

    /// <summary>Parses a policy; null if the text is invalid.</summary>
    /// <returns>The policy (for MIN() and MAX(), their percentile argument), and its text as Cassandra shows it.</returns>
    public static (SpeculativeRetry Policy, string Shown)? Read(string written)
    {
        var text = written.ToUpperInvariant().Trim();
        if (!(text.StartsWith("MIN(", StringComparison.Ordinal) || text.StartsWith("MAX(", StringComparison.Ordinal)) || text[^1] != ')')
        {
            return Single(text) is { } policy ? (policy, Of(policy)) : null;
        }

        return text[4..^1].Split(',') is [var first, var second] && Single(first.Trim()) is { } one && Single(second.Trim()) is { } other && InOrder(one, other) is var (percentile, time)
            ? (percentile, $"{text[..4]}{Of(percentile)},{Of(time)})")
            : null;
    }

    public static string Of(SpeculativeRetry policy) => policy.Kind switch
    {
        SpeculativeRetryKind.Never => "NEVER",
        SpeculativeRetryKind.Always => "ALWAYS",
        SpeculativeRetryKind.FixedMilliseconds => string.Create(CultureInfo.InvariantCulture, $"{policy.Value}ms"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{policy.Value}p"),
    };

    private static (SpeculativeRetry Percentile, SpeculativeRetry Time)? InOrder(SpeculativeRetry one, SpeculativeRetry other) => (one.Kind, other.Kind) switch
    {
        (SpeculativeRetryKind.Percentile, SpeculativeRetryKind.FixedMilliseconds) => (one, other),
        (SpeculativeRetryKind.FixedMilliseconds, SpeculativeRetryKind.Percentile) => (other, one),
        _ => null,
    };

    private static SpeculativeRetry? Single(string text)
    {
        switch (text)
        {
            case "ALWAYS":
                return new SpeculativeRetry(SpeculativeRetryKind.Always, 0);
            case "NONE" or "NEVER":
                return new SpeculativeRetry(SpeculativeRetryKind.Never, 0);
        }

        foreach (var (suffix, kind, max) in Numbers)
        {
            if (text.EndsWith(suffix, StringComparison.Ordinal)
                && double.TryParse(text.AsSpan()[..^suffix.Length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
                && value >= 0 && value <= max)
            {
                return new SpeculativeRetry(kind, value);
            }
        }

        return null;
    }
}
