using System.Text.RegularExpressions;

namespace Coterie.Simulator.Swarm;

/// <summary>Makes a failing run of the swarm smaller: it leaves out traits and time for as long as the same check fails.</summary>
/// <remarks>
/// Any change gives a run another schedule, so a fault that needs luck may not recur, and its plan then shrinks little. The traits are
/// left out in groups of falling size, as in delta debugging.
/// </remarks>
/// <param name="run">Runs the seed with a reduction, and returns its violation, or null if there is none.</param>
/// <param name="runsMax">The number of runs after which the smallest plan so far is returned.</param>
public sealed partial class Shrinker(Func<Reduction, string?> run, int runsMax = 60)
{
    private int _runs;

    /// <summary>Returns the greatest reduction that was found, with the violation of its run.</summary>
    /// <param name="traits">The traits of the plan that may be left out.</param>
    /// <param name="violation">The violation of the whole plan.</param>
    public (Reduction Reduction, string Violation) Shrink(IReadOnlyList<Enum> traits, string violation)
    {
        var (best, check) = (Reduction.None, CheckOf(violation));
        for (var size = Math.Max(1, traits.Count / 2); size > 0;)
        {
            var before = best;
            foreach (var group in traits.Except(best.Without).ToList().Chunk(size))
            {
                TryKeep(best with { Without = best.Without.AddRange(group) });
            }

            // Shorter runs make all later attempts cheaper, so time is tried after each round.
            var isShorter = true;
            while (isShorter && best.Halvings < Reduction.HalvingsMax)
            {
                isShorter = TryKeep(best with { Halvings = best.Halvings + 1 });
            }

            // The last round is repeated while it gains, since a trait that one schedule needed may not be needed in the next.
            size = size == 1 && best != before ? 1 : size / 2;
        }

        return (best, violation);

        bool TryKeep(Reduction candidate)
        {
            if (_runs++ >= runsMax || run(candidate) is not { } found || CheckOf(found) != check)
            {
                return false;
            }

            (best, violation) = (candidate, found);
            return true;
        }
    }

    /// <summary>Identifies the check that failed: the violation's first line, without its keys, values, times and nodes.</summary>
    public static string CheckOf(string violation) => WordsWithDigits().Replace(violation.Split('\n')[0], "#");

    [GeneratedRegex(@"\S*\d\S*(\s+\S*\d\S*)*")]
    private static partial Regex WordsWithDigits();
}
