using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Coterie.Clients;

namespace Coterie.Processes.Fixtures;

/// <summary>Node processes in the data centres east and west, with a link between them that can be delayed and cut.</summary>
internal sealed class TwoRegions : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<CoterieProcess> _processes = [];
    private readonly ImmutableArray<NodeConfiguration> _nodes;

    private TwoRegions(int nodesOfEach) => _nodes = NodeConfiguration.Cluster(_directory.Path, 2 * nodesOfEach);

    public ImmutableArray<NodeConfiguration> East => _nodes[..(_nodes.Length / 2)];

    public ImmutableArray<NodeConfiguration> West => _nodes[(_nodes.Length / 2)..];

    /// <summary>Starts the nodes, and creates a keyspace with a copy on each.</summary>
    /// <param name="settings">Command-line settings for all nodes.</param>
    public static async Task<TwoRegions> StartAsync(int nodesOfEach, string keyspace, params string[] settings)
    {
        var regions = new TwoRegions(nodesOfEach);
        try
        {
            regions._processes.AddRange(regions._nodes.Select((node, index) =>
                node.Start(["--Lab:Enabled=true", index < nodesOfEach ? "--Datacenter=east" : "--Datacenter=west", .. settings])));
            await Task.WhenAll(regions._processes.Select(static process => process.LineAsync(" Up: ")));
            await using var db = new CoterieClient($"Contact Points={regions.East[0].Cql}");
            var replication = $"{{'class': 'NetworkTopologyStrategy', 'east': {nodesOfEach}, 'west': {nodesOfEach}}}";
            var create = $"CREATE KEYSPACE {keyspace} WITH replication = {replication}";
            await db.ExecuteAsync(CqlStatement.FromText(create));
            return regions;
        }
        catch
        {
            await regions.DisposeAsync();
            throw;
        }
    }

    public Task SetLinkAsync(TimeSpan roundTrip, bool isCut) => Task.WhenAll(_nodes.Select(async node =>
    {
        var state = new JsonObject { ["out"] = isCut, ["round_trip_seconds"] = roundTrip.TotalSeconds };
        using var answer = await _http.PostAsJsonAsync($"http://{node.Admin}/lab/link", state);
        answer.EnsureSuccessStatusCode();
    }));

    /// <summary>The sum of a metric over all its labels and all nodes.</summary>
    public Task<double> MetricAsync(string name) => NodeMetrics.SumAsync(_http, _nodes, name);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            await process.DisposeAsync();
        }

        _http.Dispose();
        _directory.Dispose();
    }
}
