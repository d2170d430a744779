using System.Net;
using Coterie.Quorum;
using Coterie.Quorum.Reports;
using Coterie.Quorum.Staleness;
using Coterie.WebConsole.Quorum;
using Coterie.WebConsole.Quorum.Trial;

namespace Coterie.WebConsole.Tests.Quorum.Trial;

/// <summary>A fake trial service that returns a given state and records its commands.</summary>
internal sealed class FakeTrialService : ITrialService
{
    public DelayModel? Measured { get; set; }

    public TrialView Shown { get; set; } = TrialView.Nothing;

    public TrialRefusal? Refusal { get; set; }

    public bool HasLab { get; set; }

    public List<string> Asked { get; } = [];

    public TrialView Look() => Shown;

    public Task<TrialRefusal?> StartAsync(QuorumQuestion question, int trials, CancellationToken cancellationToken)
    {
        Asked.Add($"{question.Read.Text} {question.Write.Text} {trials}");
        return Task.FromResult(Refusal);
    }

    public Task<TrialRefusal?> StartStaleReadAsync(CancellationToken cancellationToken)
    {
        Asked.Add("stale");
        Shown = Trials.Look(TrialPhase.Done);
        return Task.FromResult(Refusal);
    }

    public TrialRefusal? Stop()
    {
        Asked.Add("stop");
        return Refusal;
    }
}

internal static class Trials
{
    public static DelayModel Delays { get; } = DelayModel.OfRoundTrips([3, 4, 8], [1, 1, 2], "this cluster, measured 12:00:00 UTC");

    public static IReadOnlyList<TrialNode> Nodes(params string[] datacenters) =>
        [.. datacenters.Select(static (name, i) => new TrialNode($"node{i + 1}", name, new IPEndPoint(IPAddress.Loopback, i + 1), true))];

    public static QuorumQuestion Question(string replicas = "3", string read = "1", string write = "1", string? readFrom = null) =>
        QuorumQuestion.TryParse(new QuorumWords { Replicas = replicas, Read = read, Write = write, ReadFrom = readFrom }, out var question, out var problems)
            ? question!
            : throw new InvalidOperationException(string.Join("; ", problems));

    /// <summary>A write and a read with the given coordinator latencies, plus 0.5 ms each way to the console.</summary>
    public static TrialOutcome Outcome(double gap, bool seen, double write = 2, double read = 1) => new(
        new TrialAnswer(write + 1, [write / 4, write / 2, write], false), gap, new TrialAnswer(read + 1, [read], seen), null);

    public static TrialView Look(TrialPhase phase)
    {
        var tally = new TrialTally();
        for (var i = 0; i < 100; i++)
        {
            tally.Add(Outcome(i / 10.0, i % 10 > 0));
        }

        var prediction = new Predictions().Of(Question() with { Delays = Delays });
        var percentiles = new[] { .5, .9, .95, .99 }.Select(share => new PercentileReport(share, share * 10)).ToList();
        var result = new TrialResult(
            "3", "1", "1", 100, 2, 0, true, tally.SeenShare, tally.Seen(),
            new TrialLatency(percentiles, percentiles), new TrialLatency(percentiles, percentiles), prediction.Report, tally.StaleReads, null);
        var snapshot = new TrialSnapshot(phase, "N = 3, W = 1, R = 1: 10 stale reads out of 100.", null, 50, 100, new TrialDelays(DateTimeOffset.UnixEpoch, 9, percentiles, percentiles), result);
        return new TrialView(snapshot, new TrialCurves([new ChartPoint(0, 0), new ChartPoint(10, 1)], [new ChartPoint(0, 0), new ChartPoint(10, 1)], 10, prediction.Latency), Question());
    }
}
