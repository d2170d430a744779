using System.Collections.Immutable;

namespace Coterie.Cql.TextSearch;

/// <summary>The SASI analyzers: they keep a text whole or split it into words or at delimiters, and can fold its case.</summary>
internal sealed class PatternAnalysis : TextAnalysis
{
    private const string Standard = "StandardAnalyzer";
    private const string NonTokenizing = "NonTokenizingAnalyzer";
    private const string Delimiter = "DelimiterAnalyzer";
    private const string None = "NoOpAnalyzer";

    private readonly string _analyzer;
    private readonly char _delimiter;
    private readonly bool _toLower;
    private readonly bool _toUpper;
    private readonly bool _stems;

    private PatternAnalysis(string analyzer, ImmutableSortedDictionary<string, string> options)
    {
        _analyzer = analyzer;
        _delimiter = options.GetValueOrDefault("delimiter", ",").FirstOrDefault(',');
        var prefix = analyzer == Standard ? "tokenization_" : "";
        _toLower = Is(options, prefix + "normalize_lowercase", "true") || (analyzer == NonTokenizing && Is(options, "case_sensitive", "false"));
        _toUpper = Is(options, prefix + "normalize_uppercase", "true");
        _stems = Stems(options);
    }

    public override bool Splits => _analyzer is Standard or Delimiter;

    /// <summary>The analysis that the options select; null if text is compared unchanged.</summary>
    public static PatternAnalysis? Of(ImmutableSortedDictionary<string, string> options) => AnalyzerOf(options) is { } analyzer and not None ? new PatternAnalysis(analyzer, options) : null;

    /// <summary>An error message if the options are invalid; otherwise null.</summary>
    public static string? ProblemOf(ImmutableSortedDictionary<string, string> options)
    {
        var analyzer = AnalyzerOf(options);
        return analyzer is not (null or Standard or NonTokenizing or Delimiter or None) ? $"Unable to find analyzer class '{Model.Quoted.Of(analyzer)}'"
            : analyzer == NonTokenizing && options.ContainsKey("case_sensitive")
                && (options.ContainsKey("normalize_lowercase") || options.ContainsKey("normalize_uppercase"))
                ? "case_sensitive option cannot be specified together with either normalize_lowercase or normalize_uppercase"
            : analyzer == Standard && Stems(options)
                && !options.GetValueOrDefault("tokenization_locale", "en").StartsWith("en", StringComparison.OrdinalIgnoreCase)
                ? "tokenization_enable_stemming is supported for English only"
            : analyzer == Standard && Is(options, "tokenization_skip_stop_words", "true") ? "tokenization_skip_stop_words is not supported"
            : null;
    }

    public override IEnumerable<string> Apply(string text)
    {
        text = _toLower ? text.ToLowerInvariant() : _toUpper ? text.ToUpperInvariant() : text;
        return _analyzer switch
        {
            Standard when _stems => TextWords.Of(text).Select(EnglishStems.Of),
            Standard => TextWords.Of(text),
            Delimiter => text.Split(_delimiter, StringSplitOptions.RemoveEmptyEntries),
            _ => [text],
        };
    }

    /// <summary>The analyzer's simple class name; null if there is no analyzer.</summary>
    private static string? AnalyzerOf(ImmutableSortedDictionary<string, string> options) => options.TryGetValue("analyzer_class", out var name) ? name[(name.LastIndexOf('.') + 1)..]
        : Is(options, "analyzed", "true") ? Standard
        : null;

    private static bool Stems(ImmutableSortedDictionary<string, string> options) => Is(options, "tokenization_enable_stemming", "true");

    private static bool Is(ImmutableSortedDictionary<string, string> options, string option, string value) =>
        options.TryGetValue(option, out var given) && given.Equals(value, StringComparison.OrdinalIgnoreCase);
}
