using Coterie.Quorum.Staleness;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Accumulates the outcomes of trial steps. Not thread-safe.</summary>
internal sealed class TrialTally
{
    private const int PointsMax = 20;
    private const int TrialsAPointLeast = 25;

    private readonly List<TrialOutcome> _whole = [];

    public int Done => _whole.Count + FailedWrites + FailedReads;

    public int FailedWrites { get; private set; }

    public int FailedReads { get; private set; }

    public int FailuresInARow { get; private set; }

    public string? LastProblem { get; private set; }

    /// <summary>The number of steps in which both the write and the read succeeded.</summary>
    public int Whole => _whole.Count;

    public void Add(TrialOutcome outcome)
    {
        if (outcome is { Write: not null, Read: not null })
        {
            _whole.Add(outcome);
            FailuresInARow = 0;
            return;
        }

        FailedWrites += outcome.Write is null ? 1 : 0;
        FailedReads += outcome.Write is null ? 0 : 1;
        FailuresInARow++;
        LastProblem = outcome.Problem;
    }

    public TrialLatencies Writes() => new(Sorted(static one => one.Write!.Value.AtCoordinator), Sorted(static one => one.Write!.Value.Milliseconds));

    public TrialLatencies Reads() => new(Sorted(static one => one.Read!.Value.AtCoordinator), Sorted(static one => one.Read!.Value.Milliseconds));

    public int StaleReads => _whole.Count(static one => !one.Read!.Value.HasRow);

    public double SeenShare => Whole == 0 ? 0 : (double)(Whole - StaleReads) / Whole;

    /// <summary>
    /// Returns the fraction of reads that saw their write, by time since the write. Steps are grouped by that time into buckets of equal
    /// size, so that all points are equally precise; each point is at its bucket's average.
    /// </summary>
    public IReadOnlyList<TrialSeen> Seen()
    {
        var ordered = _whole.OrderBy(static one => one.After).ToList();
        var points = Math.Clamp(ordered.Count / TrialsAPointLeast, Math.Min(1, ordered.Count), PointsMax);
        return
        [
            .. from point in Enumerable.Range(0, points)
               let first = (int)((long)point * ordered.Count / points)
               let last = (int)((long)(point + 1) * ordered.Count / points)
               let alike = ordered[first..last]
               select new TrialSeen(alike.Average(static one => one.After), (double)alike.Count(static one => one.Read!.Value.HasRow) / alike.Count, alike.Count),
        ];
    }

    /// <summary>The number of replica round trips observed, for writes and reads together.</summary>
    public int Samples => _whole.Sum(static one => one.Write!.Value.Replicas.Count + one.Read!.Value.Replicas.Count);

    public SortedSamples WriteTrips() => new([.. _whole.SelectMany(static one => one.Write!.Value.Replicas)]);

    public SortedSamples ReadTrips() => new([.. _whole.SelectMany(static one => one.Read!.Value.Replicas)]);

    /// <summary>Builds a delay model from steps that waited for every replica; null if too few succeeded.</summary>
    /// <param name="when">The time of the measurement, for display.</param>
    public DelayModel? Delays(string when)
    {
        double[] writes = [.. _whole.SelectMany(static one => one.Write!.Value.Replicas)];
        double[] reads = [.. _whole.SelectMany(static one => one.Read!.Value.Replicas)];
        return _whole.Count < TrialLimits.MeasurementsLeast || writes.Length == 0 || reads.Length == 0
            ? null
            : DelayModel.OfRoundTrips(writes, reads, $"this cluster, measured {when}");
    }

    private SortedSamples Sorted(Func<TrialOutcome, double> of) => new([.. _whole.Select(of)]);
}

/// <summary>The latencies of the same requests, at the coordinator and at the console.</summary>
internal sealed record TrialLatencies(SortedSamples AtCoordinator, SortedSamples AtConsole);
