using System.Globalization;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>Runs seed 1, or all seeds in the long tier, on one thread per core. A failure prints the command that repeats it.</summary>
/// <remarks>
/// <c>COTERIE_SEED</c> runs that seed alone, twice. <c>COTERIE_SEEDS</c> gives another count, or a range (<c>1001-2000</c>), and <c>COTERIE_SEED_THREADS</c> the number of threads.
/// The thread pool is shared: if work escapes to it, every simulation that runs at that time fails.
/// </remarks>
internal static class Seeds
{
    private static readonly ulong? Single = Variable("COTERIE_SEED") is { } seed ? Parse(seed) : null;

    /// <param name="count">The number of seeds in the long tier.</param>
    /// <param name="run">Creates and runs the simulation for a seed, and throws on a violation. Called on several threads.</param>
    /// <param name="twice">Runs every seed twice, and compares the traces. Otherwise only the long tier does that, with one seed in twenty.</param>
    /// <param name="inTurn">Runs one seed at a time.</param>
    /// <returns>Whether the seeds 1 to <paramref name="count"/> all ran.</returns>
    public static bool Run(int count, Func<ulong, Simulation> run, bool twice = false, bool inTurn = false)
    {
        var (first, last) = Range(count);
        var failures = new SortedDictionary<ulong, string>();
        var next = first - 1;
        var threadsMax = inTurn ? 1 : Variable("COTERIE_SEED_THREADS") is { } named ? Parse(named) : (ulong)Environment.ProcessorCount;
        var threads = Enumerable.Range(0, (int)Math.Min(threadsMax, last - first + 1)).Select(_ => new Thread(RunSeeds) { IsBackground = true }).ToList();
        threads.ForEach(static thread => thread.Start());
        threads.ForEach(static thread => thread.Join());
        foreach (var (seed, what) in failures)
        {
            var test = TestContext.Current.TestMethod!.MethodName;
            Assert.Fail($"Seed {seed} failed. To repeat it:\n  COTERIE_SEED={seed} dotnet run --configuration Release --project tests/Coterie.Simulator.Tests -- -method \"*{test}\"\n{what}");
        }

        return first == 1 && last >= (ulong)count;

        void RunSeeds()
        {
            while (Take() is { } seed)
            {
                if (SeedRuns.Check(seed, twice || Single is not null || (Tier.IsLong && SeedRuns.IsDoubled(seed)), run) is { } what)
                {
                    lock (failures)
                    {
                        failures.Add(seed, what);
                    }
                }
            }
        }

        ulong? Take()
        {
            lock (failures)
            {
                return failures.Count == 0 && next < last ? ++next : null;
            }
        }
    }

    private static (ulong First, ulong Last) Range(int count) => (Single, Variable("COTERIE_SEEDS")?.Split('-')) switch
    {
        ({ } seed, _) => (seed, seed),
        (_, [var first, var last]) => (Parse(first), Parse(last)),
        (_, [var last]) => (1, Parse(last)),
        _ => (1, (ulong)Tier.Count(1, count)),
    };

    private static ulong Parse(string number) => ulong.Parse(number, CultureInfo.InvariantCulture);

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? text : null;
}
