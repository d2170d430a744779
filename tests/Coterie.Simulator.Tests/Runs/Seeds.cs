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

    /// <summary>The seeds that the environment asks for; null if it leaves them to the tests.</summary>
    private static (ulong First, ulong Last)? Chosen => (Single, Variable("COTERIE_SEEDS")?.Split('-')) switch
    {
        ({ } seed, _) => (seed, seed),
        (_, [var first, var last]) => (Parse(first), Parse(last)),
        (_, [var last]) => (1, Parse(last)),
        _ => null,
    };

    /// <param name="count">The number of seeds in the long tier.</param>
    /// <param name="run">Creates and runs the simulation for a seed, and throws on a violation. Called on several threads.</param>
    /// <param name="twice">Runs every seed twice, and compares the traces. Otherwise only the long tier does that, with one seed in twenty.</param>
    /// <param name="inTurn">Runs one seed at a time.</param>
    public static void Run(int count, Func<ulong, Simulation> run, bool twice = false, bool inTurn = false) =>
        Run(Chosen ?? (1, (ulong)Tier.Count(1, count)), run, twice, inTurn);

    /// <summary>Runs the first <paramref name="least"/> seeds, and then further ones until it is enough.</summary>
    /// <returns>False if the environment has chosen other seeds.</returns>
    public static bool Run(int least, int most, Func<bool> isEnough, Func<ulong, Simulation> run)
    {
        Run(Chosen ?? (1, (ulong)least), run, twice: false, inTurn: false);
        for (var seed = (ulong)least + 1; Chosen is null && seed <= (ulong)most && !isEnough(); seed++)
        {
            Run((seed, seed), run, twice: false, inTurn: false);
        }

        return Chosen is null;
    }

    private static void Run((ulong First, ulong Last) seeds, Func<ulong, Simulation> run, bool twice, bool inTurn)
    {
        var (first, last) = seeds;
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

    private static ulong Parse(string number) => ulong.Parse(number, CultureInfo.InvariantCulture);

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? text : null;
}
