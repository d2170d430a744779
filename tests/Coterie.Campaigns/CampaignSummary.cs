using System.Globalization;
using System.Text.Json;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm;

namespace Coterie.Campaigns;

/// <summary>The totals and failures of a campaign, which are printed as text or JSON when it ends.</summary>
/// <param name="CpuSeconds">The CPU time of all threads together.</param>
internal sealed record CampaignSummary(
    IReadOnlyList<string> Workloads,
    int Runs,
    double VirtualHours,
    double RealSeconds,
    double CpuSeconds,
    double TimesRealTime,
    long Operations,
    int Faults,
    int FaultsMedian,
    SortedDictionary<string, long> FaultsByKind,
    SortedDictionary<string, long> SituationsMet,
    PairSummary? Pairs,
    IReadOnlyList<FoundFailure> Failures)
{
    private const int FailuresShown = 20;
    private const string FaultPrefix = "fault: ";

    public static JsonSerializerOptions Json { get; } =
        new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower, WriteIndented = true };

    /// <summary>The number of seeds that were left out, because they had passed on the same build.</summary>
    public int PassedEarlier { get; init; }

    /// <summary>All seeds of this build so far, those of other campaigns included; null if none are recorded.</summary>
    public BuildTally? Recorded { get; init; }

    public static CampaignSummary Of(IReadOnlyList<string> workloads, Campaign campaign, IEnumerable<FoundFailure> failures)
    {
        var hits = campaign.Probes.Hits.ToLookup(static hit => hit.Key.StartsWith(FaultPrefix, StringComparison.Ordinal));
        return new CampaignSummary(
            workloads,
            campaign.Seeds,
            Math.Round(campaign.Virtual.TotalHours, 2),
            Math.Round(campaign.Real.TotalSeconds, 1),
            Math.Round(Environment.CpuUsage.TotalTime.TotalSeconds, 1),
            Math.Round(campaign.Virtual / Environment.CpuUsage.TotalTime, 1),
            campaign.Requests,
            campaign.Faults,
            campaign.FaultsMedian,
            new(hits[true].ToDictionary(static hit => hit.Key[FaultPrefix.Length..], static hit => hit.Value), StringComparer.Ordinal),
            new(hits[false].ToDictionary(), StringComparer.Ordinal),
            workloads.Contains(RunCatalog.Swarm) ? PairSummary.Of(campaign.Pairs) : null,
            [.. failures.OrderBy(static failure => failure.Seed)]);
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    public string ToText(PairCoverage coverage)
    {
        var lines = new List<string>
        {
            $"runs                 {Runs} of {Workloads.Count} workloads"
                + (PassedEarlier > 0 ? $"; {PassedEarlier} more had passed earlier, and --again repeats them" : ""),
            string.Create(
                CultureInfo.InvariantCulture,
                $"virtual hours        {VirtualHours} in {RealSeconds} s, {CpuSeconds} s of processor time: "
                + $"{TimesRealTime} times real time on one core"),
            $"operations checked   {Operations}",
            $"faults and repairs   {Faults}, {FaultsMedian} in a run (median)",
            $"                     {string.Join(", ", FaultsByKind.Select(static kind => $"{kind.Key} {kind.Value}"))}",
            $"failures             {Failures.Count}",
        };
        if (Recorded is not null)
        {
            lines.Add($"all campaigns        {Recorded}");
        }

        if (Pairs is not null && Runs > 0)
        {
            lines.Add($"pairs met            {Pairs.Met.Count} of {Pairs.Possible}; {Pairs.Excluded.Count} others cannot occur");
            lines.AddRange(coverage.Describe().Select(static line => $"  {line}"));
        }

        foreach (var failure in Failures.Take(FailuresShown))
        {
            lines.Add("");
            lines.Add($"{failure.Workload}, seed {failure.Seed}. To run it again: {failure.Again}");
            if (failure.Smallest is { } smallest)
            {
                lines.Add($"The smallest plan that fails the same check, whose report follows: {smallest.Again}");
            }

            lines.Add((failure.Smallest ?? failure).What);
        }

        return string.Join('\n', lines);
    }
}

/// <summary>The pairs that the swarm has met, each with its number of runs, and those that it has not.</summary>
internal sealed record PairSummary(int Possible, Dictionary<string, int> Met, IReadOnlyList<string> NotMet, IReadOnlyList<string> Excluded)
{
    public static PairSummary Of(PairCoverage coverage) => new(
        PairCoverage.Possible.Count(),
        coverage.Met.ToDictionary(static pair => pair.ToString(), coverage.RunsOf),
        [.. coverage.NotMet.Select(static pair => pair.ToString())],
        [.. Pair.All.Where(Exclusions.Pairs.Contains).Select(static pair => pair.ToString())]);
}

/// <param name="Again">The command that repeats the run.</param>
internal sealed record FoundFailure(string Workload, ulong Seed, string What, string Again)
{
    /// <summary>The same failure in a reduced run of the swarm; null if none was found.</summary>
    public FoundFailure? Smallest { get; init; }

    public static string Command(string workload, ulong seed, Reduction reduction) => $"./coterie-sim --workload {workload} --seeds {seed}"
        + (reduction.Without.IsEmpty ? "" : $" --without {string.Join(',', reduction.Without)}")
        + (reduction.Halvings == 0 ? "" : $" --halve {reduction.Halvings}");
}
