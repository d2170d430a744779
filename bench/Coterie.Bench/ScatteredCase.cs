namespace Coterie.Bench;

/// <summary>
/// Compares the CPU time of requests to a large table with that of the <see cref="Baseline"/>. The caches hold a fifth of the rows. Each
/// turn has its own random keys, and the turns together are long enough for compactions and comparisons of replicas to take their share.
/// </summary>
internal static class ScatteredCase
{
    private const int Rate = 5_000;
    private const int SecondsOfTurn = 20;
    private const int Turns = 4;

    // Against 0.13.0, which read every written row twice, and woke a thread for each read.
    private const double WriteBound = 0.55;
    private const double ReadBound = 0.8;

    /// <summary>Rows and disk blocks for each write. Only comparisons read any, at the ends of token ranges.</summary>
    private const double ReadForWriteBound = 0.1;

    /// <param name="kinds">The requests to measure: write, read, or both if empty.</param>
    public static async Task RunAsync(int rows, string[] kinds)
    {
        await using var comparison = new FixedRateComparison();
        await comparison.StartAsync(rows, "--Storage:BlockCache=64MiB", "--Storage:RowCache=16MiB");
        await comparison.SettleAsync();
        foreach (var kind in kinds.Length > 0 ? kinds : ["write", "read"])
        {
            var ratios = await comparison.CompareAsync(kind, Rate, SecondsOfTurn, Turns);
            var bound = kind == "write" ? WriteBound : ReadBound;
            Verdict.AtMost($"CPU time of a {kind} to {rows:N0} rows, against the baseline", ratios.Cpu, bound);
            if (kind == "write")
            {
                Verdict.AtMost("rows that a node reads for each write", ratios.RowsRead, ReadForWriteBound);
                Verdict.AtMost("disk blocks that it reads, apart from compactions", ratios.BlocksRead, ReadForWriteBound);
            }
        }
    }
}
