namespace Coterie.Bench;

/// <summary>The CPU time of a cluster's threads for some requests. Background threads count, except the runtime's compiler.</summary>
internal sealed record Cost(long Requests, long Errors, List<(string Name, double Seconds)> Threads)
{
    private const string Compiler = ".NET Tiered";

    /// <summary>The compiler's CPU time, as a share of that of the other threads.</summary>
    public double CompilingShare { get; init; }

    /// <param name="before">The result of <see cref="BenchCluster.Threads"/> before the requests.</param>
    public static Cost Since(Dictionary<string, (string Name, double Seconds)> before, BenchCluster cluster, long requests, long errors)
    {
        var used = cluster.Threads()
            .Select(thread => (thread.Value.Name, Seconds: thread.Value.Seconds - before.GetValueOrDefault(thread.Key).Seconds))
            .ToLookup(static thread => thread.Name.StartsWith(Compiler, StringComparison.Ordinal));
        var (compiling, working) = (used[true].Sum(static one => one.Seconds), used[false].Sum(static one => one.Seconds));

        // Numbered threads, such as those of the read pool, are reported as one.
        var threads = used[false].Select(static thread => thread with { Name = thread.Name.TrimEnd([.. " 0123456789"]) });
        return new Cost(requests, errors, [.. threads]) { CompilingShare = compiling / working };
    }

    public static Cost Sum(List<Cost> costs) => new(
        costs.Sum(static cost => cost.Requests), costs.Sum(static cost => cost.Errors), [.. costs.SelectMany(static cost => cost.Threads)]);

    /// <summary>Prints the cost of one request by thread.</summary>
    /// <param name="rounds">For each round, the cost in this build and in the baseline.</param>
    public static void Print(string kind, List<Cost[]> rounds)
    {
        var (ours, theirs) = (Sum(rounds.ConvertAll(static one => one[0])), Sum(rounds.ConvertAll(static one => one[1])));
        Console.WriteLine($"{kind}: µs on three nodes for each of {ours.Requests:N0} requests, in this build and in the baseline");
        foreach (var name in ours.Threads.Concat(theirs.Threads).Select(static thread => thread.Name).Distinct().Order())
        {
            if (Math.Max(ours.Microseconds(name), theirs.Microseconds(name)) >= ours.Microseconds() / 200)
            {
                Console.WriteLine($"  {ours.Microseconds(name),7:F1} {theirs.Microseconds(name),7:F1}  {name}");
            }
        }

        var ratios = rounds.Select(static one => $"{one[0].Microseconds() / one[1].Microseconds():F2}");
        Console.WriteLine($"  {ours.Microseconds(),7:F1} {theirs.Microseconds(),7:F1}  in all; by round {string.Join(' ', ratios)}");
    }

    /// <summary>The CPU time for one request of the threads with this name, or of all.</summary>
    public double Microseconds(string? name = null) =>
        Threads.Where(thread => name is null || thread.Name == name).Sum(static thread => thread.Seconds) * 1e6 / Requests;
}
