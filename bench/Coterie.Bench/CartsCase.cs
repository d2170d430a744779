using Coterie.Clients;

namespace Coterie.Bench;

/// <summary>Measures the nodes' CPU time for writes to an add-wins table, and for reads of a cart whose lines have come and gone.</summary>
internal static class CartsCase
{
    private const int Rounds = 9;
    private const int Requests = 20_000;
    private const int InFlight = 64;
    private const int Lines = 10;
    private const int GoneLines = 10_000;

    /// <summary>Measured: 0.98. A median of nine such rounds can be off by a quarter, as in <see cref="IndexCase"/>.</summary>
    private const double WriteRatioBound = 1.4;
    private const double WriteRatioAim = 1.1;

    /// <summary>Measured: 1.42. A read that stepped over the removed lines would take a thousand times the steps.</summary>
    private const double ReadRatioBound = 2;

    public static async Task RunAsync()
    {
        await using var cluster = await BenchCluster.StartAsync();
        await using var db = new CoterieClient($"Contact Points={cluster.Servers[0]};Default Keyspace=k");
        var (ordinary, addWins) = (new CqlName("ordinary"), new CqlName("cart"));
        const string Columns = "(customer text, sku text, line uuid, quantity int, PRIMARY KEY (customer, sku, line))";
        await db.ExecuteAsync($"CREATE TABLE {ordinary} {CqlStatement.FromText(Columns)}");
        await db.ExecuteAsync($"CREATE TABLE {addWins} {CqlStatement.FromText(Columns)} WITH conflicts = 'add_wins'");
        await RepeatAsync(GoneLines, async i =>
        {
            var line = Guid.NewGuid();
            await AddAsync(addWins, "old", i, line);
            await db.ExecuteAsync($"DELETE FROM cart WHERE customer = 'old' AND sku = {SkuOf(i)} AND line = {line}");
        });
        await RepeatAsync(Lines, i => Task.WhenAll(AddAsync(addWins, "old", i, Guid.NewGuid()), AddAsync(addWins, "new", i, Guid.NewGuid())));

        var reads = await RatioAsync(cluster, "a read of a new cart, and of an old one", _ => ReadAsync("new"), _ => ReadAsync("old"));
        var writes = await RatioAsync(
            cluster,
            "an INSERT into an ordinary table, and an add-wins one",
            i => AddAsync(ordinary, $"c{i}", i, Guid.NewGuid()),
            i => AddAsync(addWins, $"c{i}", i, Guid.NewGuid()));
        Verdict.AtMost("CPU time to read an old cart, against a new one", reads, ReadRatioBound);
        Verdict.AtMost("CPU time of an add-wins INSERT, against an ordinary one", writes, WriteRatioBound, WriteRatioAim);

        Task AddAsync(CqlName table, string customer, int number, Guid line) =>
            db.ExecuteAsync($"INSERT INTO {table} (customer, sku, line, quantity) VALUES ({customer}, {SkuOf(number)}, {line}, 1)");

        async Task ReadAsync(string customer)
        {
            var found = await db.QueryAsync<(string, int Quantity)>($"SELECT sku, sum(quantity) FROM cart WHERE customer = {customer} GROUP BY sku").ToListAsync();
            if (found.Sum(static one => one.Quantity) != Lines)
            {
                throw new InvalidOperationException($"The cart should have {Lines} lines, and has {string.Join(", ", found)}");
            }
        }
    }

    private static string SkuOf(int number) => $"sku{number % 7}";

    private static Task RepeatAsync(int times, Func<int, Task> once) =>
        Parallel.ForAsync(0, times, new ParallelOptions { MaxDegreeOfParallelism = InFlight }, (i, _) => new ValueTask(once(i)));

    /// <summary>The median ratio of the second request's cost to the first's. They take turns, and the first round warms up.</summary>
    private static async Task<double> RatioAsync(BenchCluster cluster, string what, params Func<int, Task>[] requests)
    {
        var rounds = new List<double[]>();
        for (var round = 0; round <= Rounds; round++)
        {
            var costs = new double[2];
            foreach (var which in (int[])[round % 2, 1 - (round % 2)])
            {
                var before = cluster.CpuSeconds();
                await RepeatAsync(Requests, requests[which]);
                costs[which] = (cluster.CpuSeconds() - before) / Requests * 1e6;
            }

            rounds.AddRange(round > 0 ? [costs] : []);
        }

        var (first, second) = (Figures.Median(rounds.Select(static one => one[0])), Figures.Median(rounds.Select(static one => one[1])));
        var ratio = Figures.Median(rounds.Select(static one => one[1] / one[0]));
        Console.WriteLine(FormattableString.Invariant($"{what}: {first:F0} and {second:F0} µs, median ratio {ratio:F2}"));
        return ratio;
    }
}
