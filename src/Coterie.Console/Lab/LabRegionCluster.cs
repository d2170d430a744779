using System.Globalization;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Tools.Lab;

namespace Coterie.WebConsole.Lab;

/// <summary>
/// The cluster on which <see cref="RegionExperiment"/> runs. Its nodes must be in lab mode, in which they simulate the delay and the
/// loss of the link between regions.
/// </summary>
public sealed class LabRegionCluster : IRegionCluster
{
    private const string Metric = "coterie_transport_rack_bytes_sent_total{";

    private readonly AdminClient _admin;
    private readonly TimeProvider _time;
    private readonly List<(ConsoleNode Place, string Datacenter)> _nodes;

    private LabRegionCluster(AdminClient admin, TimeProvider time, List<(ConsoleNode Place, string Datacenter)> nodes)
    {
        (_admin, _time, _nodes) = (admin, time, nodes);
        Regions = nodes.ToLookup(static node => node.Datacenter, static node => node.Place.Cql, StringComparer.Ordinal);
    }

    public ILookup<string, CqlServer> Regions { get; }

    /// <summary>Creates the cluster, asking each node for its data centre.</summary>
    /// <exception cref="IOException">A node does not answer.</exception>
    public static async Task<LabRegionCluster> OfAsync(
        IEnumerable<ConsoleNode> places, AdminClient admin, TimeProvider time, CancellationToken cancellationToken)
    {
        var nodes = new List<(ConsoleNode, string)>();
        foreach (var place in places)
        {
            var status = await admin.GetAsync(place.Admin, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
            var own = status.Nodes.FirstOrDefault(peer => peer.Id == status.Node) ?? throw new IOException($"{place.Name} is starting");
            nodes.Add((place, own.Datacenter));
        }

        return new LabRegionCluster(admin, time, nodes);
    }

    public Task SetLinkAsync(TimeSpan roundTrip, bool isCut)
    {
        var (state, json) = (new LinkState(isCut, roundTrip.TotalSeconds), RepairJson.Default.LinkState);
        return Task.WhenAll(
            _nodes.Select(node => _admin.PostAsync(node.Place.Admin, LabLink.Path, state, json, json, CancellationToken.None)));
    }

    public async Task<long> BytesOnLinkAsync(CancellationToken cancellationToken)
    {
        var sums = await Task.WhenAll(_nodes.Select(async node =>
            (await _admin.GetTextAsync(node.Place.Admin, "/metrics", cancellationToken)).Split('\n')
                .Where(static line => line.StartsWith(Metric, StringComparison.Ordinal))
                .Where(line => !line.Contains($"datacenter=\"{node.Datacenter}\"", StringComparison.Ordinal))
                .Sum(static line => double.Parse(line.AsSpan(line.LastIndexOf(' ')), CultureInfo.InvariantCulture))));
        return (long)sums.Sum();
    }

    public Task CompareAsync(string keyspace, CancellationToken cancellationToken) => Task.WhenAll(_nodes.Select(node =>
        new NodeRepair(_admin, _time).RunAsync(node.Place.Admin, new RepairRequest(keyspace), static _ => { }, cancellationToken)));

    public async Task<IReadOnlyList<RegionAge>> BoundsAsync(string keyspace, CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(_nodes.Select(async node =>
            (node.Place.Name, await _admin.GetAsync(node.Place.Admin, "/api/status", AdminJson.Default.StatusReport, cancellationToken))));
        var bounds = TablePairs.Of(reports, static peer => peer.Label).FirstOrDefault(table => table.Keyspace == keyspace)?.Regions ?? [];
        var seconds = bounds.ToDictionary(static one => one.Datacenter, static one => one.Seconds);
        return [.. Regions.Select(region => new RegionAge(region.Key, seconds.GetValueOrDefault(region.Key)))];
    }
}
