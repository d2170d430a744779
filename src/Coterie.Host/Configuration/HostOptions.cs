using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Drops;
using Coterie.Cluster.Formats;
using Coterie.Coordinator.Hints;
using Coterie.Host.Access;
using Coterie.Host.Dynamo;
using Coterie.Host.Network.Tls;
using Coterie.Host.Telemetry;
using Coterie.Repair;
using Coterie.Replica.Merkle;
using Coterie.Replica.Outliers;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Configuration;

/// <summary>What one node is told at start. Made by <see cref="HostOptionsReader"/>, which lists the keys.</summary>
public sealed record HostOptions
{
    public required string ClusterName { get; init; }

    public required string DataDirectory { get; init; }

    public required string Datacenter { get; init; }

    public required string Rack { get; init; }

    public required IPEndPoint CqlAddress { get; init; }

    public required IPEndPoint PeerAddress { get; init; }

    /// <summary>Loopback: for who is on this machine.</summary>
    public required IPEndPoint AdminAddress { get; init; }

    /// <summary>The same for other machines; null: they have none.</summary>
    public IPEndPoint? RemoteAdminAddress { get; init; }

    /// <summary>Null: the node does not listen for DynamoDB's API.</summary>
    public DynamoOptions? Dynamo { get; init; }

    /// <summary>Seals the secrets of access keys; null: the node neither creates nor checks any.</summary>
    public KeyFile? KeyFile { get; init; }

    /// <summary>Where the console is served; null: nowhere.</summary>
    public IPEndPoint? ConsoleAddress { get; init; }

    /// <summary>Peer addresses of the nodes that form the cluster, the same list in the same order on each of them, of which the first five vote; or members of the cluster that the node joins.</summary>
    public required ImmutableArray<IPEndPoint> InitialNodes { get; init; }

    /// <summary>The same as they are configured. Names that did not resolve when this was read are not among the addresses.</summary>
    public ImmutableArray<AddressName> InitialNames { get; init; } = [];

    /// <summary>Gives the addresses of a host.</summary>
    public Func<string, IEnumerable<IPAddress>> LookUp { get; init; } = AddressName.LookUp;

    /// <summary>The node joins the cluster that <see cref="InitialNodes"/> are members of.</summary>
    public bool Joins { get; init; }

    /// <summary>The id or an address of a node that is gone for good, whose place this one takes as it joins; empty: none.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>There are other nodes, which may have what this one has.</summary>
    public bool HasOthers => Joins || InitialNodes.Length > 1;

    /// <summary>A cluster may be formed although this node has been a member of one, whose data is given up.</summary>
    public bool FormNewCluster { get; init; }

    /// <summary>It serves clients although it was down for long and reaches no other member.</summary>
    public bool ServesAlone { get; init; }

    /// <summary>Clients must show who they are.</summary>
    public bool NeedsLogin { get; init; }

    /// <summary>Names the first role and its password, for a cluster that has none; null: it is made by hand.</summary>
    public string? FirstRoleFile { get; init; }

    /// <summary>Where it is kept who has logged in, what was refused, and who has changed what; null: nowhere.</summary>
    public string? AuditFile { get; init; }

    /// <summary>Where the node can be watched from other machines; null: nowhere.</summary>
    public IPEndPoint? MetricsAddress { get; init; }

    /// <summary>Its first line is the token that metrics take; null: they take none.</summary>
    public string? MetricsTokenFile { get; init; }

    /// <summary>Where metrics and traces are sent; null: nowhere.</summary>
    public TelemetryOptions? Telemetry { get; init; }

    /// <summary>Each line of the log is an object of JSON.</summary>
    public bool LogsJson { get; init; }

    public TlsOptions Tls { get; init; } = TlsOptions.None;

    /// <summary>Lets the node listen where others can reach it without authentication and TLS.</summary>
    public required bool InsecureNoAuthNoTls { get; init; }

    public required TimeSpan WriteTimeout { get; init; }

    public required TimeSpan ReadTimeout { get; init; }

    /// <summary>For a read of more than single partitions.</summary>
    public required TimeSpan RangeTimeout { get; init; }

    /// <summary>How long a stop waits for requests in flight.</summary>
    public required TimeSpan DrainTimeout { get; init; }

    /// <summary>Memory for blocks of table files.</summary>
    public required long BlockCacheBytes { get; init; }

    /// <summary>Memory for rows that were read lately. 0: none.</summary>
    public long RowCacheBytes { get; init; }

    /// <summary>When a write counts as durable.</summary>
    public SyncMode Sync { get; init; } = SyncMode.Group;

    public TimeSpan SyncInterval { get; init; } = new StorageWriterOptions().SyncInterval;

    /// <summary>Reads and writes that take longer are counted and logged; 0: none are.</summary>
    public TimeSpan SlowAfter { get; init; }

    /// <summary>Where the system says which boot this is.</summary>
    public string BootIdFile { get; init; } = "/proc/sys/kernel/random/boot_id";

    public HintOptions Hints { get; init; } = HintOptions.Default;

    public DropOptions Drops { get; init; } = new();

    public RepairOptions Repair { get; init; } = new();

    public TreeOptions Trees { get; init; } = new();

    /// <summary>Which partitions are told of.</summary>
    public OutlierOptions Outliers { get; init; } = new();

    /// <summary>When the cluster's format level rises.</summary>
    public FormatOptions Formats { get; init; } = new();

    /// <summary>How often the whole store is read again from the disk, and at most how fast.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(7);

    public long ScrubBytesPerSecond { get; init; } = 8L << 20;

    /// <summary>It is part of a lab: its replicas may be made to differ on purpose.</summary>
    public bool IsLab { get; init; }

    public required LogLevel LogLevel { get; init; }
}
