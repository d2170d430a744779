using System.Globalization;
using System.Runtime.CompilerServices;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>
/// Remembers in <c>known-seeds.txt</c> the seed that last found each planted mistake. If a timing change makes a seed stale, its test
/// searches for another. That does not fail but can take minutes, so it prints a line for the summary of <c>test.sh</c>.
/// <c>COTERIE_REWRITE=1</c> records the seeds found.
/// </summary>
internal static class KnownSeeds
{
    private static readonly string FilePath = Beside("known-seeds.txt");

    private static string Test => TestContext.Current.Test!.TestDisplayName["Coterie.Simulator.Tests.".Length..];

    /// <summary>Returns the first seed that finds the current test's mistake, trying the known seed first. Null if none does.</summary>
    public static ulong? Find(int count, Func<ulong, bool> finds)
    {
        var recorded = Read().GetValueOrDefault(Test, 1UL);
        var found = Search(recorded, count, finds);
        if (found is { } seed && Environment.GetEnvironmentVariable("COTERIE_REWRITE") is { Length: > 0 })
        {
            // Read it again: another process may have recorded seeds during the search.
            var known = Read();
            known[Test] = seed;
            File.WriteAllLines(FilePath, known.Select(static pair => string.Create(CultureInfo.InvariantCulture, $"{pair.Value} {pair.Key}")));
        }
        else if (found is not null && found != recorded)
        {
            Console.WriteLine($"stale seed: {Test}");
        }

        return found;
    }

    public static ulong? Search(ulong known, int count, Func<ulong, bool> finds) =>
        Enumerable.Range(1, count).Select(static seed => (ulong?)seed).OrderBy(seed => seed != known).FirstOrDefault(seed => finds(seed!.Value));

    private static SortedDictionary<string, ulong> Read() => new(
        File.ReadLines(FilePath).Select(static line => line.Split(' ', 2)).ToDictionary(static parts => parts[1], static parts => ulong.Parse(parts[0], CultureInfo.InvariantCulture)),
        StringComparer.Ordinal);

    private static string Beside(string name, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, name);
}
