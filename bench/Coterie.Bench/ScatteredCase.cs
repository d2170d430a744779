namespace Coterie.Bench;

/// <summary>
/// Compares the CPU time of requests to a large table with that of the <see cref="Baseline"/>. The caches hold a fifth of the rows.
/// The table is not hot at this rate, so each replica reads the written rows to keep its Merkle leaves current.
/// </summary>
internal static class ScatteredCase
{
    private const int Rate = 5_000;
    private const int SecondsOfTurn = 15;
    private const int Turns = 4;

    /// <summary>As for <see cref="ReleaseCase"/> with its read pool, whose work depends on when repairs run.</summary>
    private const double CpuBound = 1.2;

    /// <param name="kinds">The requests to measure: write, read, or both if empty.</param>
    public static async Task RunAsync(int rows, string[] kinds)
    {
        await using var comparison = new FixedRateComparison();
        await comparison.StartAsync(rows, "--Storage:BlockCache=64MiB", "--Storage:RowCache=16MiB");
        await comparison.SettleAsync();
        foreach (var kind in kinds.Length > 0 ? kinds : ["write", "read"])
        {
            var ratios = comparison.Compare(kind, Rate, SecondsOfTurn, Turns);
            Verdict.AtMost($"CPU time of a {kind} to {rows:N0} rows, against the baseline", ratios.Cpu, CpuBound);
        }
    }
}
