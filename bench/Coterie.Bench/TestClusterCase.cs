using System.Diagnostics;
using System.Globalization;
using Coterie.Testing;

namespace Coterie.Bench;

/// <summary>Measures the startup time of a three-node in-process test cluster: the first in a process, and later ones.</summary>
internal static class TestClusterCase
{
    // The first cluster has measured 1.2 s, and later ones 0.3 s. A shared machine can be half as fast.
    private const double FirstSecondsBound = 4;
    private const double FirstSecondsAim = 2;
    private const double LaterSecondsBound = 1;

    public static async Task RunAsync(int clusters)
    {
        var first = await TimeAsync(inMemory: false);
        var (onDisk, inMemory) = (new List<double>(), new List<double>());
        for (var i = 0; i < clusters; i++)
        {
            onDisk.Add(await TimeAsync(inMemory: false));
            inMemory.Add(await TimeAsync(inMemory: true));
        }

        onDisk.Sort();
        inMemory.Sort();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"the first cluster: {first:F2} s; {clusters} more: median {onDisk[clusters / 2]:F2} s, at most {onDisk[^1]:F2} s; "
            + $"in memory: median {inMemory[clusters / 2]:F2} s, at most {inMemory[^1]:F2} s"));
        Verdict.AtMost("seconds to start the first cluster", first, FirstSecondsBound, FirstSecondsAim);
        Verdict.AtMost("seconds to start a later cluster", onDisk[clusters / 2], LaterSecondsBound);
    }

    private static async Task<double> TimeAsync(bool inMemory)
    {
        var watch = Stopwatch.StartNew();
        await using var cluster = await CoterieCluster.StartAsync(new CoterieClusterOptions { InMemory = inMemory });
        return watch.Elapsed.TotalSeconds;
    }
}
