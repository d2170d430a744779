namespace Coterie.Model.Consistency;

/// <summary>Parses and formats the CQL names of consistency levels, such as <c>LOCAL_QUORUM</c>.</summary>
public static class ConsistencyLevelNames
{
    private static readonly SortedDictionary<string, ConsistencyLevel> Levels = new(StringComparer.OrdinalIgnoreCase)
    {
        ["ANY"] = ConsistencyLevel.Any,
        ["ONE"] = ConsistencyLevel.One,
        ["TWO"] = ConsistencyLevel.Two,
        ["THREE"] = ConsistencyLevel.Three,
        ["QUORUM"] = ConsistencyLevel.Quorum,
        ["ALL"] = ConsistencyLevel.All,
        ["LOCAL_QUORUM"] = ConsistencyLevel.LocalQuorum,
        ["EACH_QUORUM"] = ConsistencyLevel.EachQuorum,
        ["LOCAL_ONE"] = ConsistencyLevel.LocalOne,
        ["SERIAL"] = ConsistencyLevel.Serial,
        ["LOCAL_SERIAL"] = ConsistencyLevel.LocalSerial,
    };

    /// <summary>The number of levels. Their numeric values are contiguous from 0.</summary>
    public static int Count => Levels.Count;

    /// <summary>All names, separated by commas.</summary>
    public static string All { get; } = string.Join(", ", Levels.Keys);

    public static bool TryParse(string text, out ConsistencyLevel level) => Levels.TryGetValue(text, out level);

    public static string Format(ConsistencyLevel level) => Levels.First(pair => pair.Value == level).Key;
}
