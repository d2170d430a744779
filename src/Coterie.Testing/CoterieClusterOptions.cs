using Microsoft.Extensions.Logging;

namespace Coterie.Testing;

/// <summary>What a cluster in this process is to be like, if not like the default: three nodes in one data centre.</summary>
public sealed record CoterieClusterOptions
{
    private readonly int? _datacenters;

    /// <summary>How many nodes each data centre has.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>
    /// How many data centres there are. If it is set they are called <c>dc1</c>, <c>dc2</c> and so on. If not there is one, called <c>datacenter1</c> as in Cassandra's containers.
    /// </summary>
    public int Datacenters
    {
        get => _datacenters ?? 1;
        init => _datacenters = value;
    }

    /// <summary>Keeps the rows in memory instead of RocksDB. Writes wait for no disk, and rows still outlive a node's restart; snapshots and backups are not available.</summary>
    public bool InMemory { get; init; }

    /// <summary>Configuration keys of a node, as its configuration file has them, with their values: <c>["Timeouts:Write"] = "500ms"</c>.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>Where the nodes log to; null: nowhere.</summary>
    public ILoggerFactory? Logging { get; init; }

    internal string DatacenterOf(int node) =>
        Settings.FirstOrDefault(static setting => setting.Key.Equals("Datacenter", StringComparison.OrdinalIgnoreCase)).Value ?? (_datacenters is null ? "datacenter1" : $"dc{(node / Nodes) + 1}");
}
