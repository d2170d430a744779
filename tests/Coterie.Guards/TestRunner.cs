using Coterie.Guards.Injected;

namespace Coterie.Guards;

/// <summary>A test method with all its cases.</summary>
/// <param name="Assembly">The path of its program in the scratch copy.</param>
/// <param name="Version">A hash of its class's source.</param>
internal sealed record TestMethod(string Assembly, string Name, string Version)
{
    public string Key => $"{Name} {Version}";
}

/// <summary>Runs one test at a time, in a worker for each test project, unless the journal already has the result.</summary>
internal sealed class TestRunner(Journal journal, CancellationToken stopping) : IDisposable
{
    private static readonly string[] Common = ["-noLogo", "-noColor", "-trait-", "tier=long"];

    private readonly Dictionary<string, Worker> _workers = [];

    /// <summary>Builds the test project, and lists the tests outside the long tier whose full name begins with the prefix.</summary>
    public async Task<List<TestMethod>> ListAsync(string prefix)
    {
        var project = Directory.GetDirectories("tests", "Coterie.*.Tests").Select(Path.GetFileName)
            .FirstOrDefault(name => $"{prefix}.".StartsWith($"{name}.", StringComparison.Ordinal))
            ?? throw new GuardsException($"{prefix} does not begin with the name of a test project.");
        var assembly = ScratchCopy.Build(project);
        var listed = await WorkerOf(assembly).RunAsync(Switches.None, [.. Common, "-list", "methods"], double.MaxValue, stopping);
        var tests = listed.Output.Select(static line => line.Trim()).Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            .Select(name => new TestMethod(assembly, name, ScratchCopy.VersionOf(project, name.Split('.')[^2].Split('+')[0]))).ToList();
        return tests.Count > 0 ? tests : throw new GuardsException($"No test's name begins with {prefix}.");
    }

    /// <summary>Runs the test without a mutation, to learn its cost and the branches that it takes.</summary>
    public async Task<Trial> RecordAsync(TestMethod test)
    {
        if (journal.Find(test.Key, Switches.None) is { } known)
        {
            return known;
        }

        var run = await RunAsync(test, Switches.None, double.MaxValue);
        return journal.Add(new(test.Key, Switches.None, run.Ending, run.Seconds, run.Branches));
    }

    /// <summary>Runs the test with a branch blocked. After a failure, it checks that the worker still passes it without that.</summary>
    public async Task<Trial> TryAsync(TestMethod test, Trial recorded, Branch blocked)
    {
        if (journal.Find(test.Key, blocked.Number) is { } known)
        {
            return known;
        }

        // The constant pays for compiling the code in a new worker.
        var secondsMax = 15 + (5 * recorded.Seconds);
        var run = await RunAsync(test, blocked.Number, secondsMax);
        if (run.Ending == Ending.Failed && (await RunAsync(test, Switches.None, secondsMax)).Ending != Ending.Passed)
        {
            // An earlier run may have left the process in a bad state, so a new one decides.
            WorkerOf(test.Assembly).Stop();
            run = await RunAsync(test, blocked.Number, secondsMax);
            WorkerOf(test.Assembly).Stop();
        }

        return journal.Add(new(test.Key, blocked.Number, run.Ending, run.Seconds, []));
    }

    public void Dispose() => _workers.Values.ToList().ForEach(static worker => worker.Dispose());

    private Task<RunResult> RunAsync(TestMethod test, int blocked, double secondsMax) =>
        WorkerOf(test.Assembly).RunAsync(blocked, [.. Common, "-stopOnFail", "-method", test.Name], secondsMax, stopping);

    private Worker WorkerOf(string assembly) => _workers.GetValueOrDefault(assembly) ?? (_workers[assembly] = new(assembly));
}
