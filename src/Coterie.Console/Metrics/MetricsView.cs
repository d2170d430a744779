using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Metrics;

/// <summary>Builds the metrics table from two polls. Its size is bounded: a node may have tens of thousands of series.</summary>
internal static class MetricsView
{
    public const int FilterLengthMax = 200;
    public const int FamiliesMax = 200;
    public const int LinesMax = 600;

    /// <summary>The most lines shown per metric family if several families match, so that a family with many series does not crowd out the others.</summary>
    public const int LinesOfOneMax = 8;

    public static MetricsReport Of(ClusterSnapshot moment, string filter)
    {
        var words = filter.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var names = new SortedSet<string>(moment.Answers.SelectMany(Measured), StringComparer.Ordinal);
        var found = names.Select(name => Found(moment, name, words)).Where(static one => one.Keys.Count > 0).ToList();
        var lines = new List<MetricLines>();
        var left = LinesMax;
        var most = found.Count == 1 ? LinesMax : LinesOfOneMax;
        foreach (var (family, keys) in found.Take(FamiliesMax))
        {
            var shown = keys.Take(Math.Min(most, left)).ToList();
            if (shown.Count == 0)
            {
                break;
            }

            left -= shown.Count;
            lines.Add(new MetricLines(family.Name, family.Help, family.Type, Lines(moment, family, shown), keys.Count));
        }

        return new MetricsReport([.. moment.Answers.Select(Node)], filter, lines, found.Count, names.Count);
    }

    /// <summary>Counts the metrics by subject: the word after <c>coterie_</c>, or else the first word of the name.</summary>
    /// <returns>The subjects, each with the filter that finds its metrics.</returns>
    public static IReadOnlyList<(string Name, string Filter, int Count)> Subjects(ClusterSnapshot moment) =>
    [
        .. moment.Answers.SelectMany(Measured).Distinct()
            .CountBy(static name => name.Split('_') switch
            {
                ["coterie", var word, _, ..] => (Name: word, Filter: $"coterie_{word}_"),
                ["coterie", var word] => (Name: word, Filter: name),
                var words => (Name: words[0], Filter: words.Length > 1 ? $"{words[0]}_" : name),
            })
            .Select(static one => (one.Key.Name, one.Key.Filter, one.Value))
            .OrderBy(static one => one.Filter, StringComparer.Ordinal).Take(FamiliesMax),
    ];

    /// <summary>The names of the families that have samples. A family may be declared and have none yet.</summary>
    private static IEnumerable<string> Measured(NodeAnswer answer) =>
        (answer.Metrics?.Families.Values ?? []).Where(static family => family.Samples.Count > 0).Select(static family => family.Name);

    private static MetricsNode Node(NodeAnswer answer) => new(answer.Name, answer.Metrics is not null, answer.Metrics switch
    {
        null => answer.Problem ?? "it does not answer",
        { FirstBroken: { } first } broken => $"{broken.Broken} lines cannot be read: {first}",
        { IsCut: true } => $"it exceeds the limit of {MetricsParser.SamplesMax} series",
        _ => null,
    });

    /// <summary>Returns a family, as described by the first node that has it, and the matching series of all nodes.</summary>
    private static (MetricFamily Family, IReadOnlyList<string> Keys) Found(ClusterSnapshot moment, string name, string[] words)
    {
        MetricFamily? family = null;
        var keys = new List<string>();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var answer in moment.Answers)
        {
            if (answer.Metrics is null || !answer.Metrics.Families.TryGetValue(name, out var here))
            {
                continue;
            }

            family ??= here;
            var left = Array.FindAll(words, word => !Has(family.Name, word) && !Has(family.Help, word));
            keys.AddRange(here.Samples.Where(sample => Array.TrueForAll(left, word => Has(sample.Labels, word)) && seen.Add(sample.Key)).Select(static sample => sample.Key));
        }

        return (family!, keys);
    }

    private static bool Has(string text, string word) => text.Contains(word, StringComparison.OrdinalIgnoreCase);

    private static List<MetricLine> Lines(ClusterSnapshot moment, MetricFamily family, IReadOnlyList<string> keys)
    {
        var nodes = moment.Answers.Select(answer => new Column(
            Values(answer.Metrics, family.Name, keys),
            Values(answer.Before?.Metrics, family.Name, keys),
            answer.SecondsSinceBefore)).ToList();
        return
        [
            .. keys.Select(key => new MetricLine(
                key,
                [.. nodes.Select(node => node.Now.TryGetValue(key, out var value) ? value : (double?)null)],
                [.. nodes.Select(node => Counts(family, key) ? node.Rate(key) : null)])),
        ];
    }

    private static bool Counts(MetricFamily family, string key) =>
        family.Type == "counter" || (family.Type == "histogram" && key.AsSpan(family.Name.Length).StartsWith("_count"));

    private static Dictionary<string, double> Values(MetricSet? set, string family, IReadOnlyList<string> keys)
    {
        var values = new Dictionary<string, double>(StringComparer.Ordinal);
        if (set is not null && set.Families.TryGetValue(family, out var here))
        {
            var wanted = keys.ToHashSet(StringComparer.Ordinal);
            foreach (var sample in here.Samples.Where(sample => wanted.Contains(sample.Key)))
            {
                values[sample.Key] = sample.Value;
            }
        }

        return values;
    }

    private sealed record Column(Dictionary<string, double> Now, Dictionary<string, double> Before, double? Seconds)
    {
        /// <summary>The increase per second; null if unknown, or if the counter was reset.</summary>
        public double? Rate(string key) =>
            Seconds is { } seconds && Now.TryGetValue(key, out var now) && Before.TryGetValue(key, out var before) && now >= before ? (now - before) / seconds : null;
    }
}
