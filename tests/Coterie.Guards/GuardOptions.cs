using System.Globalization;

namespace Coterie.Guards;

/// <summary>The command line.</summary>
internal sealed record GuardOptions
{
    public const string Usage = """
        coterie-guards reach PATH...    lists the branches that the swarm does not take
          --seeds A-B      its seeds (default 1-20)

        coterie-guards mutate PATH...   disables each guard, and lists those that no test notices
          --tests NAMES    more tests than those of PATH's project, by the start of their full names, with commas
          --seconds S      try only so many CPU seconds of tests on one mutation (default: all tests in which its guard fires)
          --since COMMIT   only the guards on lines that have changed since then
          --verbose        also list the mutations that were caught, and by which test
          --again          forget the results of earlier runs on these sources

          --parallel P     simulations or tests at a time (default: cores)

        A PATH is a folder or file from the repository's root, such as src/Coterie.Replica/Deletes.
        Ends with 1 if a mutation survives without a reason or a reason is stale, and with 2 if it could not run.
        """;

    public bool Mutates { get; private init; }

    public IReadOnlyList<string> Paths { get; private init; } = [];

    /// <summary>The starts of the tests' full names.</summary>
    public IReadOnlyList<string> Tests { get; private init; } = [];

    /// <summary>A commit, or null for all guards.</summary>
    public string? Since { get; private init; }

    public string Seeds { get; private init; } = "1-20";

    public double Seconds { get; private init; } = double.MaxValue;

    public int Parallel { get; private init; } = Environment.ProcessorCount;

    public bool IsVerbose { get; private init; }

    public bool StartsAgain { get; private init; }

    public static GuardOptions Parse(string[] arguments)
    {
        var options = arguments is ["reach" or "mutate", .. var rest]
            ? new GuardOptions { Mutates = arguments[0] == "mutate" }.With(rest)
            : throw new GuardsException(Usage);
        var own = options.Paths.Select(static path => $"{path.Split('/')[1]}.Tests")
            .Where(static name => Directory.Exists($"tests/{name}"));
        options = options with { Tests = [.. own.Union(options.Tests)] };
        return options.Paths.Count == 0 ? throw new GuardsException(Usage)
            : options is { Mutates: true, Tests: [] } ? throw new GuardsException("This project has no tests of its own: add --tests.")
            : options;
    }

    private GuardOptions With(string[] arguments) => arguments switch
    {
        [] => this,
        ["--seeds", var seeds, .. var rest] when !Mutates => (this with { Seeds = seeds }).With(rest),
        ["--tests", var names, .. var rest] when Mutates => (this with { Tests = [.. Tests, .. names.Split(',')] }).With(rest),
        ["--seconds", var number, .. var rest] when Mutates => (this with { Seconds = Positive(number) }).With(rest),
        ["--since", var commit, .. var rest] when Mutates => (this with { Since = commit }).With(rest),
        ["--verbose", .. var rest] when Mutates => (this with { IsVerbose = true }).With(rest),
        ["--again", .. var rest] when Mutates => (this with { StartsAgain = true }).With(rest),
        ["--parallel", var number, .. var rest] => (this with { Parallel = Positive(number) }).With(rest),
        [var path, .. var rest] when path.TrimEnd('/').Split('/') is ["src", _, ..] =>
            (this with { Paths = [.. Paths, path.TrimEnd('/')] }).With(rest),
        _ => throw new GuardsException($"{arguments[0]}: not understood\n\n{Usage}"),
    };

    private static int Positive(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw new GuardsException($"{text} is not a positive whole number.");
}
