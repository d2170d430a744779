using System.Collections.Concurrent;

namespace Coterie.Guards;

/// <summary>Disables each guard in turn, and runs the tests in which it fires, cheapest first, until one fails.</summary>
internal sealed class MutateCommand(GuardOptions options, ScratchCopy copy, CancellationToken stopping)
{
    private enum Fate
    {
        Caught,
        Excused,
        Survived,
    }

    /// <returns>The exit status.</returns>
    public async Task<int> RunAsync()
    {
        var changed = options.Since is { } commit ? ScratchCopy.ChangedSince(commit) : null;
        var guards = copy.BranchesIn(options.Paths).FindAll(branch => branch.IsGuard && (changed?.Contain(branch) ?? true));
        var reasons = new Reasons(File.ReadLines(Reasons.Path));
        var path = $"{ScratchCopy.Home}/{copy.Version}.jsonl";
        if (options.StartsAgain)
        {
            File.Delete(path);
        }

        var journal = new Journal(path);
        var runners = Enumerable.Range(0, options.Parallel).Select(_ => new TestRunner(journal, stopping)).ToList();
        try
        {
            var tests = await RecordAsync(runners);
            var results = await MapAsync(runners, guards, "mutations", async (runner, guard) =>
                reasons.Excuses(guard) ? new(guard, Fate.Excused, "") : await TryAsync(runner, journal, guard, tests));
            return Report(results, reasons.StaleAmong(copy.Branches));
        }
        finally
        {
            runners.ForEach(static runner => runner.Dispose());
        }
    }

    /// <summary>Returns the tests that pass without a mutation, cheapest first.</summary>
    private async Task<List<Recorded>> RecordAsync(List<TestRunner> runners)
    {
        var tests = new List<TestMethod>();
        foreach (var prefix in options.Tests)
        {
            tests.AddRange(await runners[0].ListAsync(prefix));
        }

        var all = await MapAsync(runners, [.. tests.Distinct()], "tests recorded", static async (runner, test) =>
            new Recorded(test, await runner.RecordAsync(test)));
        foreach (var (test, _) in all.Where(static one => one.Trial.Ending != Ending.Passed))
        {
            Console.WriteLine($"left out, since it does not pass without a mutation: {test.Name}");
        }

        return [.. all.Where(static one => one.Trial.Ending == Ending.Passed).OrderBy(static one => one.Trial.Seconds)];
    }

    private async Task<Result> TryAsync(TestRunner runner, Journal journal, Branch guard, List<Recorded> tests)
    {
        // Until the branch is chosen, a run with the mutation is the same as one without.
        var firing = tests.FindAll(one => Array.BinarySearch(one.Trial.Branches, guard.Number) >= 0);
        var caughtEarlier = firing.FindAll(one => journal.Find(one.Test.Key, guard.Number) is { Ending: not Ending.Passed });
        var (tried, seconds) = (0, 0.0);
        foreach (var (test, recorded) in caughtEarlier.Concat(firing.TakeWhile(one => (seconds += one.Trial.Seconds) <= options.Seconds)))
        {
            tried++;
            if ((await runner.TryAsync(test, recorded, guard)).Ending is not Ending.Passed and var ending)
            {
                return new(guard, Fate.Caught, $"{(ending == Ending.Hung ? "hangs" : "fails")} {test.Name}");
            }
        }

        var detail = firing.Count == 0 ? "fires in no test" : $"passes {tried} of the {firing.Count} tests in which it fires";
        return new(guard, Fate.Survived, detail);
    }

    private int Report(Result[] results, List<string> stale)
    {
        var listed = results.Where(one => one.Fate == Fate.Survived || (options.IsVerbose && one.Fate == Fate.Caught));
        foreach (var (guard, fate, detail) in listed)
        {
            Console.WriteLine($"{(fate == Fate.Caught ? "caught" : "survived")}: {guard}\n    {detail}");
        }

        stale.ForEach(static entry => Console.WriteLine($"no such guard, but it is in {Reasons.Path}: {entry}"));
        foreach (var path in options.Paths)
        {
            Console.WriteLine($"{path}: {Share([.. results.Where(one => one.Guard.IsIn(path))])}");
        }

        Console.WriteLine($"in all: {Share(results)}");
        return stale.Count == 0 && results.All(static one => one.Fate != Fate.Survived) ? 0 : 1;

        static string Share(Result[] some)
        {
            var (caught, excused) = (some.Count(static one => one.Fate == Fate.Caught), some.Count(static one => one.Fate == Fate.Excused));
            return $"{caught} of {some.Length} mutations caught ({100.0 * caught / Math.Max(some.Length, 1):F0}%), "
                + $"{excused} survive with a reason, {some.Length - caught - excused} without";
        }
    }

    /// <summary>Shares the items among the runners, and reports the progress.</summary>
    private static async Task<TResult[]> MapAsync<T, TResult>(
        List<TestRunner> runners, List<T> items, string what, Func<TestRunner, T, Task<TResult>> map)
    {
        var results = new TResult[items.Count];
        var waiting = new ConcurrentQueue<int>(Enumerable.Range(0, items.Count));
        await Task.WhenAll(runners.Select(async runner =>
        {
            while (waiting.TryDequeue(out var index))
            {
                results[index] = await map(runner, items[index]);
                if ((index + 1) % 50 == 0)
                {
                    await Console.Error.WriteLineAsync($"  {index + 1} of {items.Count} {what}");
                }
            }
        }));
        return results;
    }

    private sealed record Recorded(TestMethod Test, Trial Trial);

    private sealed record Result(Branch Guard, Fate Fate, string Detail);
}
