using System.Buffers.Binary;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Tools.Lab;

/// <summary>
/// Writes in every region at LOCAL_QUORUM and at QUORUM, first over a distant link and then while it is cut. Afterwards it measures how
/// long the regions take to converge. It also reads each region's bound on staleness. The table stays until the next run, so that it can
/// be inspected.
/// </summary>
/// <param name="report">Called at the start, after each phase and each reading of the bounds, and with the result.</param>
public sealed class RegionExperiment(IRegionCluster cluster, RegionSettings settings, TimeProvider time, Action<RegionReport> report)
{
    public const string Keyspace = "coterie_lab_regions";

    internal const string Table = $"{Keyspace}.events";

    private const int RowsOfRead = 5_000;
    private const int BoundsOfCut = 3;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ConvergenceMax = TimeSpan.FromMinutes(2);

    private readonly List<NodeClient> _nodes = [];
    private readonly List<RegionWrites> _streams = [];
    private readonly List<RegionLine> _lines = [];
    private readonly List<RegionBounds> _bounds = [];

    /// <summary>Runs all phases. The link is whole and without a delay afterwards, even if a phase fails.</summary>
    public async Task<RegionReport> RunAsync(CancellationToken cancellationToken)
    {
        Report(null);
        try
        {
            await PrepareAsync(cancellationToken);
            await cluster.SetLinkAsync(settings.RoundTrip, isCut: false);
            await WriteAsync(isCut: false, WarmUp, cancellationToken);
            var start = await TotalsAsync(cancellationToken);
            _lines.AddRange(await WriteAsync(isCut: false, settings.Calm, cancellationToken));
            var live = Between(start, await TotalsAsync(cancellationToken));
            await cluster.CompareAsync(Keyspace, cancellationToken);
            await ReadBoundsAsync("before the cut", cancellationToken);

            var cut = await TotalsAsync(cancellationToken);
            await cluster.SetLinkAsync(settings.RoundTrip, isCut: true);
            var writes = WriteAsync(isCut: true, settings.Down, cancellationToken);
            await Task.WhenAll(writes, WatchBoundsAsync(cancellationToken));
            _lines.AddRange(await writes);
            Report(null);

            await cluster.SetLinkAsync(settings.RoundTrip, isCut: false);
            var (seconds, missing) = await ConvergeAsync(cancellationToken);
            var catchUp = Between(cut, await TotalsAsync(cancellationToken));
            await cluster.CompareAsync(Keyspace, cancellationToken);
            await ReadBoundsAsync(RegionBounds.AfterCut, cancellationToken);
            return Report(new RegionResult(seconds, missing, live, catchUp));
        }
        finally
        {
            await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));
            await cluster.SetLinkAsync(TimeSpan.Zero, isCut: false);
        }
    }

    private static LinkTraffic Between(LinkTraffic before, LinkTraffic after) =>
        new(after.Written - before.Written, after.Crossed - before.Crossed);

    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        foreach (var region in cluster.Regions)
        {
            foreach (var server in region)
            {
                _nodes.Add(await NodeClient.ConnectAsync(server, cancellationToken));
            }

            _streams.Add(new RegionWrites(_streams.Count, region.Key, ConsistencyLevel.LocalQuorum, _nodes[^1], time));
            _streams.Add(new RegionWrites(_streams.Count, region.Key, ConsistencyLevel.Quorum, _nodes[^1], time));
        }

        // Every node keeps a copy, so that each can be asked whether it has caught up.
        var copies = string.Join(", ", cluster.Regions.Select(static region => $"'{region.Key.Replace("'", "''")}': {region.Count()}"));
        string[] statements =
        [
            $"DROP KEYSPACE IF EXISTS {Keyspace}",
            $"CREATE KEYSPACE {Keyspace} WITH replication = {{'class': 'NetworkTopologyStrategy', {copies}}}",
            $"CREATE TABLE {Table} (stream int, number int, event text, PRIMARY KEY (stream, number))",
        ];
        foreach (var statement in statements)
        {
            await _nodes[0].QueryAsync(statement, ConsistencyLevel.Quorum, cancellationToken);
        }
    }

    private Task<RegionLine[]> WriteAsync(bool isCut, TimeSpan length, CancellationToken cancellationToken) =>
        Task.WhenAll(_streams.Select(stream => stream.RunAsync(isCut, length, settings.Rate, cancellationToken)));

    private async Task WatchBoundsAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        for (var reading = 0; reading < BoundsOfCut; reading++)
        {
            await Task.Delay(settings.Down / BoundsOfCut, time, cancellationToken);
            var when = FormattableString.Invariant($"{time.GetElapsedTime(began).TotalSeconds:0} s into the cut");
            await ReadBoundsAsync(when, cancellationToken);
        }
    }

    private async Task ReadBoundsAsync(string when, CancellationToken cancellationToken)
    {
        _bounds.Add(new RegionBounds(when, await cluster.BoundsAsync(Keyspace, cancellationToken)));
        Report(null);
    }

    private async Task<LinkTraffic> TotalsAsync(CancellationToken cancellationToken) =>
        new(_streams.Sum(static stream => stream.WrittenBytes), await cluster.BytesOnLinkAsync(cancellationToken));

    private async Task<(double Seconds, int Missing)> ConvergeAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var lacks = _nodes
            .SelectMany(_ => _streams, static (node, one) => (Node: node, one.Stream, Numbers: new SortedSet<int>(one.Acknowledged)))
            .ToList();
        while (lacks.Count > 0 && time.GetElapsedTime(began) < ConvergenceMax)
        {
            await Task.Delay(Pause, time, cancellationToken);
            await Task.WhenAll(lacks.Select(one => RemoveArrivedAsync(one.Node, one.Stream, one.Numbers, cancellationToken)));
            lacks.RemoveAll(static one => one.Numbers.Count == 0);
        }

        var missing = lacks.SelectMany(static one => one.Numbers, static (one, number) => (one.Stream, number)).Distinct();
        return (time.GetElapsedTime(began).TotalSeconds, missing.Count());
    }

    /// <summary>
    /// Removes from the awaited numbers those that a node has received. It reads at ONE, which the node answers from its own copy and
    /// which repairs nothing.
    /// </summary>
    private static async Task RemoveArrivedAsync(NodeClient node, int stream, SortedSet<int> awaited, CancellationToken cancellationToken)
    {
        try
        {
            while (awaited.Count > 0 && awaited.Min is var first)
            {
                var select = $"SELECT number FROM {Table} WHERE stream = {stream} AND number >= {first} LIMIT {RowsOfRead}";
                var result = await node.QueryAsync(select, ConsistencyLevel.One, cancellationToken);
                awaited.ExceptWith(result.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0]!.Value.Span)));
                if (awaited.Contains(first))
                {
                    return;
                }
            }
        }
        catch (CqlErrorException e) when ((ErrorCode)e.Code is ErrorCode.Overloaded or ErrorCode.ReadTimeout or ErrorCode.Bootstrapping)
        {
            // The node is busy catching up, and is asked again.
        }
    }

    private RegionReport Report(RegionResult? result)
    {
        var state = new RegionReport(settings.RoundTrip.TotalMilliseconds, [.. _lines], [.. _bounds], result);
        report(state);
        return state;
    }
}

/// <param name="Rate">The writes per second in each region, at each of the two levels.</param>
/// <param name="Calm">How long the writes run before the cut.</param>
/// <param name="Down">How long the cut lasts.</param>
public sealed record RegionSettings(TimeSpan RoundTrip, double Rate, TimeSpan Calm, TimeSpan Down)
{
    public static RegionSettings Default { get; } =
        new(TimeSpan.FromMilliseconds(70), Rate: 100, Calm: TimeSpan.FromSeconds(5), Down: TimeSpan.FromSeconds(15));
}
