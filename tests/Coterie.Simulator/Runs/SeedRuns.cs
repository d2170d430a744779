using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Runs;

/// <summary>Runs one seed of a simulation, for tests and for campaigns.</summary>
public static class SeedRuns
{
    private const ulong DoubleRunEvery = 20;

    /// <summary>Whether this is one of the seeds, one in twenty, that run twice to check determinism.</summary>
    public static bool IsDoubled(ulong seed) => seed % DoubleRunEvery == 1;

    /// <param name="twice">Whether to run the seed again and require the same trace.</param>
    /// <param name="run">Creates and runs the simulation for a seed, and throws on a violation.</param>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public static string? Check(ulong seed, bool twice, Func<ulong, Simulation> run)
    {
        try
        {
            var first = Simulation.Watched(() => run(seed));
            if (twice)
            {
                CheckSame(first, run(seed));
            }

            return null;
        }
        catch (Exception exception)
        {
            return exception is SimulationViolationException ? exception.Message : exception.ToString();
        }
    }

    private static void CheckSame(Simulation first, Simulation second)
    {
        if (first.TraceHash != second.TraceHash)
        {
            throw new SimulationViolationException(
                $"Two runs of the seed differ: {first.Steps} and {second.Steps} steps; {TraceLog.FirstDifference(first.Log, second.Log)}");
        }
    }
}
