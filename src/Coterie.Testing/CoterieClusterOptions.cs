using Microsoft.Extensions.Logging;

namespace Coterie.Testing;

/// <summary>The options for an in-process cluster. The default is three nodes in one data centre.</summary>
public sealed record CoterieClusterOptions
{
    private readonly int? _datacenters;

    /// <summary>How many nodes each data centre has.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>
    /// The number of data centres. If set, they are named <c>dc1</c>, <c>dc2</c> and so on. Otherwise there is one, named
    /// <c>datacenter1</c> as in Cassandra's containers.
    /// </summary>
    public int Datacenters
    {
        get => _datacenters ?? 1;
        init => _datacenters = value;
    }

    /// <summary>
    /// Keeps rows in memory instead of in RocksDB. Writes do not wait for a disk, and rows still survive a node restart. Snapshots and
    /// backups are not available.
    /// </summary>
    public bool InMemory { get; init; }

    /// <summary>The default keyspace of <see cref="CoterieCluster.Client"/> and of the connection string. The test creates it.</summary>
    public string? Keyspace { get; init; }

    /// <summary>Node settings, keyed as in the configuration file: <c>["Timeouts:Write"] = "500ms"</c>.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>The logger factory for the nodes, or null to discard their logs.</summary>
    public ILoggerFactory? Logging { get; init; }

    internal string DatacenterOf(int node) =>
        Settings.FirstOrDefault(static setting => setting.Key.Equals("Datacenter", StringComparison.OrdinalIgnoreCase)).Value ?? (_datacenters is null ? "datacenter1" : $"dc{(node / Nodes) + 1}");
}
