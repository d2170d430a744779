namespace Coterie.Guards;

/// <summary>The mutations that may survive, and why. The file's first lines describe its format.</summary>
internal sealed class Reasons
{
    public const string Path = "tests/Coterie.Guards/survivors.txt";

    private readonly Dictionary<(string File, string Name), string> _reasons = [];

    public Reasons(IEnumerable<string> lines)
    {
        var file = "";
        var names = new List<string>();
        foreach (var line in lines.Where(static line => line is not ("" or ['#', ..])))
        {
            if (line.StartsWith("    ", StringComparison.Ordinal))
            {
                names.ForEach(name => _reasons[(file, name)] = line.Trim());
                names.Clear();
            }
            else if (line.StartsWith("  ", StringComparison.Ordinal))
            {
                names.Add(line.Trim());
            }
            else
            {
                ThrowIfAny(names);
                file = line;
            }
        }

        ThrowIfAny(names);
    }

    public bool Excuses(Branch guard) => _reasons.ContainsKey((guard.File, guard.Name));

    /// <summary>Returns the entries whose guard was changed, moved or deleted.</summary>
    public List<string> StaleAmong(IEnumerable<Branch> branches) =>
    [
        .. _reasons.Keys.Except(branches.Where(static branch => branch.IsGuard).Select(static guard => (guard.File, guard.Name)))
            .Select(static entry => $"{entry.File}: {entry.Name}"),
    ];

    private static void ThrowIfAny(List<string> names)
    {
        if (names.Count > 0)
        {
            throw new GuardsException($"{Path} gives no reason for {names[0]}");
        }
    }
}
