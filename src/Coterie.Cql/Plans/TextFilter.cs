using System.Text;
using Coterie.Cql.TextSearch;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Matches text for LIKE, and for columns whose index ignores case or accents, or compares word by word.</summary>
internal sealed class TextFilter
{
    /// <summary>Appended to a prefix, this byte sorts after every string that starts with the prefix.</summary>
    private const byte AfterText = 0xFF;

    private readonly TextAnalysis? _analysis;
    private readonly List<TextPattern> _patterns;

    private TextFilter(TextAnalysis? analysis, TextPattern pattern)
    {
        _analysis = analysis;
        _patterns = analysis is null ? [pattern] : [.. analysis.Apply(pattern.Text).Select(text => pattern with { Text = text })];
        Range = analysis is not null || pattern.IsSuffix ? null : RangeOf(pattern);
    }

    /// <summary>The range that contains all matching values; null if they do not form a range.</summary>
    public ValueRange? Range { get; }

    /// <summary>Creates the filter for a restriction; null if values are compared unchanged.</summary>
    public static TextFilter? Of(IndexSchema index, ComparisonOperator comparison, string column, KeyPart values, scoped in TermContext context)
    {
        var analysis = TextAnalysis.Of(index);
        if (comparison != ComparisonOperator.Like)
        {
            return analysis is null || analysis.Splits
                || comparison is not (ComparisonOperator.Equal or ComparisonOperator.Contains or ComparisonOperator.ContainsKey)
                ? null
                : new TextFilter(analysis, new TextPattern(Encoding.UTF8.GetString(values.Value(context)), IsPrefix: false, IsSuffix: false));
        }

        var pattern = TextPattern.Parse(values.Value(context), column);
        return pattern.IsSuffix && !index.FindsParts ? throw new CqlInvalidException($"LIKE '%…' is only supported by an index with mode 'CONTAINS' ({index.Name} on {column})")
            : pattern is { IsPrefix: true, IsSuffix: false } && index.FindsParts && analysis is { Splits: true }
                ? throw new CqlInvalidException($"LIKE '…%' is not supported by an index of words with mode 'CONTAINS' ({index.Name} on {column})")
            : new TextFilter(analysis, pattern);
    }

    public bool Holds(ReadOnlySpan<byte> value)
    {
        var text = Encoding.UTF8.GetString(value);
        if (_analysis is null)
        {
            return _patterns[0].Matches(text);
        }

        var parts = _analysis.Apply(text).ToList();
        return _patterns.Count > 0 && _patterns.TrueForAll(pattern => parts.Exists(pattern.Matches));
    }

    private static ValueRange RangeOf(TextPattern pattern)
    {
        var text = Encoding.UTF8.GetBytes(pattern.Text);
        return pattern.IsPrefix ? new ValueRange(text, true, (byte[])[.. text, AfterText], false) : ValueRange.Of(text);
    }
}
