using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Times the paged <c>count(*)</c> over a table, then over ten times the rows. The cost per row must not grow.</summary>
internal static class CountCase
{
    private const int Rounds = 3;

    /// <summary>Data in files costs more to read than freshly written data.</summary>
    private const double GrowthAim = 2;

    /// <summary>The machine's speed can halve between the two timings. A cost per row that grows with the table gives 10.</summary>
    private const double GrowthBound = 4;

    public static async Task RunAsync(int rows)
    {
        await using var cluster = await BenchCluster.StartAsync();
        await cluster.CreateTableAsync(onePartition: false);
        await cluster.WriteAsync(0, rows / 10, onePartition: false, ConsistencyLevel.All);
        var few = await CountAsync(cluster, rows / 10);
        await cluster.WriteAsync(rows / 10, rows - (rows / 10), onePartition: false, ConsistencyLevel.All);
        var many = await CountAsync(cluster, rows);
        Verdict.AtMost("time for each row, in ten times the table", many / few, GrowthBound, GrowthAim);
    }

    /// <summary>Returns the median time per row, in seconds.</summary>
    private static async Task<double> CountAsync(BenchCluster cluster, int rows)
    {
        await cluster.SettleAsync();
        await using var client = await cluster.ConnectAsync(0);
        var seconds = new List<double>();
        for (var i = 0; i < Rounds; i++)
        {
            var watch = Stopwatch.StartNew();
            var answer = await client.AskAsync("SELECT count(*) FROM k.t");
            seconds.Add(watch.Elapsed.TotalSeconds);
            if (System.Buffers.Binary.BinaryPrimitives.ReadInt64BigEndian(answer.Rows[0][0]!.Value.Span) != rows)
            {
                throw new InvalidOperationException("rows are missing");
            }
        }

        seconds.Sort();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{rows} rows: {seconds[Rounds / 2]:F2} s, {seconds[Rounds / 2] / rows * 1e6:F2} µs a row"));
        return seconds[Rounds / 2] / rows;
    }
}
