namespace Coterie.Simulator.Swarm;

/// <summary>
/// Counts the runs that have covered each pair. A fault counts only if it was injected, and a feature only if some
/// of its requests succeeded.
/// </summary>
public sealed class PairCoverage
{
    private readonly Dictionary<Pair, int> _runs = [];

    public static IEnumerable<Pair> Possible => Pair.All.Where(static pair => !Exclusions.Pairs.Contains(pair));

    public IEnumerable<Pair> Met => Pair.All.Where(_runs.ContainsKey);

    public IEnumerable<Pair> NotMet => Possible.Where(pair => !_runs.ContainsKey(pair));

    public int RunsOf(Pair pair) => _runs.GetValueOrDefault(pair);

    public void Add(IEnumerable<Pair> pairs)
    {
        foreach (var pair in pairs)
        {
            _runs[pair] = RunsOf(pair) + 1;
        }
    }

    /// <summary>
    /// Returns a line for each feature and fault. It lists the traits with which that one was covered, or those with which it was
    /// not, whichever are fewer.
    /// </summary>
    public IEnumerable<string> Describe() =>
        from pair in Possible
        group pair.Other by pair.One into partners
        let met = partners.Where(other => RunsOf(new(partners.Key, other)) > 0).ToList()
        select $"{partners.Key,-18} {Describe(met, [.. partners.Except(met)])}";

    private static string Describe(List<Enum> met, List<Enum> others) =>
        others.Count == 0 ? "with all"
        : met.Count == 0 ? "with none"
        : met.Count < others.Count ? $"with {string.Join(", ", met)}"
        : $"with all but {string.Join(", ", others)}";
}
