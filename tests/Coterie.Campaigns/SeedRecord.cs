using System.Globalization;

namespace Coterie.Campaigns;

/// <summary>The outcome of one seed of one workload.</summary>
/// <param name="Build">The sources that ran, which <c>coterie-sim</c> names by their commit.</param>
internal sealed record RecordedSeed(string Build, string Workload, ulong Seed, bool HasPassed);

/// <summary>
/// The outcomes of all campaigns so far, in a directory. Each campaign appends to a file of its own, with a line for each seed as it
/// ends. So campaigns may run side by side or be killed, and files from other machines may be copied in. Thread-safe.
/// </summary>
internal sealed class SeedRecord
{
    private const string Passed = "passed";
    private const string Failed = "failed";

    private readonly Lock _lock = new();
    private readonly string _ownFile;

    /// <summary>Whether each seed has passed. One that has ever failed on a build counts as failed there.</summary>
    private readonly OrderedDictionary<(string Build, string Workload, ulong Seed), bool> _outcomes = [];

    public SeedRecord(string directory)
    {
        Directory.CreateDirectory(directory);
        _ownFile = Path.Combine(directory, $"{Guid.CreateVersion7():N}.tsv");
        foreach (var line in Directory.GetFiles(directory, "*.tsv").Order(StringComparer.Ordinal).SelectMany(File.ReadLines))
        {
            // A line that a full disk or a power cut has cut short lacks its outcome, and its seed runs again.
            if (line.Split('\t') is [var build, var workload, var seed, (Passed or Failed) and var outcome]
                && ulong.TryParse(seed, CultureInfo.InvariantCulture, out var number))
            {
                Remember(new(build, workload, number, outcome == Passed));
            }
        }
    }

    /// <summary>The highest seed that has run on any build; 0 if none has.</summary>
    public ulong HighestSeed
    {
        get
        {
            lock (_lock)
            {
                return _outcomes.Keys.Select(static key => key.Seed).DefaultIfEmpty().Max();
            }
        }
    }

    public bool HasPassed(string build, string workload, ulong seed)
    {
        lock (_lock)
        {
            return _outcomes.GetValueOrDefault((build, workload, seed));
        }
    }

    public void Add(RecordedSeed one)
    {
        lock (_lock)
        {
            Remember(one);
            var line = string.Join('\t', one.Build, one.Workload, one.Seed, one.HasPassed ? Passed : Failed);
            File.AppendAllText(_ownFile, $"{line}\n");
        }
    }

    /// <summary>Counts the seeds of each build, oldest build first.</summary>
    public List<BuildTally> Tally()
    {
        lock (_lock)
        {
            return
            [
                .. _outcomes.GroupBy(static pair => pair.Key.Build).Select(static build => new BuildTally(
                    build.Key,
                    new(build.Where(static pair => pair.Value).CountBy(static pair => pair.Key.Workload).ToDictionary()),
                    [.. build.Where(static pair => !pair.Value).Select(static pair => $"{pair.Key.Workload} {pair.Key.Seed}")])),
            ];
        }
    }

    private void Remember(RecordedSeed one)
    {
        var key = (one.Build, one.Workload, one.Seed);
        _outcomes[key] = one.HasPassed && _outcomes.GetValueOrDefault(key, true);
    }
}

/// <param name="Passed">The number of seeds that have passed, by workload.</param>
/// <param name="Failed">The workload and the seed of each failure.</param>
internal sealed record BuildTally(string Build, SortedDictionary<string, int> Passed, IReadOnlyList<string> Failed)
{
    public override string ToString() =>
        $"{Build}: {Passed.Values.Sum()} seeds passed, {Passed.GetValueOrDefault(Simulator.Runs.RunCatalog.Swarm)} of them of the swarm; "
        + (Failed.Count == 0 ? "none failed" : $"{Failed.Count} failed: {string.Join(", ", Failed)}");
}
