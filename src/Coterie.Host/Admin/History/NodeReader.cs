using Coterie.Node;
using Coterie.Server;
using Coterie.Storage;

namespace Coterie.Host.Admin.History;

/// <summary>Reads the node counters from which its history is built.</summary>
internal sealed class NodeReader(CoterieNode node, IStorageEngine engine)
{
    /// <summary>One sample skips listing the replica pairs for every this many pairs, because listing them gets slower as the schema grows.</summary>
    private const int PairsPerReading = 200;
    private const int RepeatsMax = 5;

    private (double? Seconds, int Unknown) _stale;
    private int _repeats;

    public NodeReading Read()
    {
        if (_repeats-- == 0)
        {
            ReadPairs();
        }

        var server = node.Counters.Server;
        return new NodeReading
        {
            Requests = server.Requests.Value,
            Errors = server.Errors.Value,
            Failures = Enum.GetValues<FailureReason>().ToDictionary(static reason => reason, reason => server.Failures(reason).Value),
            Reads = server.Latencies(RequestKind.Read).Counts(),
            Writes = server.Latencies(RequestKind.Write).Counts(),
            HintsWaiting = node.HintsWaiting.Sum(static hints => (long)hints.Count),
            DiskBytes = engine.ApproximateBytes(),
            SecondsStale = _stale.Seconds,
            BoundsUnknown = _stale.Unknown,
        };
    }

    private void ReadPairs()
    {
        _repeats = 0;
        var pairs = node.Staleness;
        var oldest = pairs.Max(static pair => pair.Age);
        _stale = (oldest is { } known ? Math.Round(known.TotalSeconds, 1, MidpointRounding.ToPositiveInfinity) : null, pairs.Count(static pair => pair.Age is null));
        _repeats = Math.Min(pairs.Count / PairsPerReading, RepeatsMax);
    }
}

/// <summary>A snapshot of a node's counters. Requests, errors and <see cref="RequestLatencies"/> buckets are cumulative.</summary>
internal sealed record NodeReading
{
    public long Requests { get; init; }

    public long Errors { get; init; }

    public IReadOnlyDictionary<FailureReason, long> Failures { get; init; } = new Dictionary<FailureReason, long>();

    public required IReadOnlyList<long> Reads { get; init; }

    public required IReadOnlyList<long> Writes { get; init; }

    public long HintsWaiting { get; init; }

    public long DiskBytes { get; init; }

    public double? SecondsStale { get; init; }

    public int BoundsUnknown { get; init; }
}
