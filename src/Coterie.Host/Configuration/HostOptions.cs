using System.Collections.Immutable;
using System.Net;
using Coterie.Backups;
using Coterie.Cluster.Drops;
using Coterie.Cluster.Formats;
using Coterie.Coordinator.Hints;
using Coterie.Host.Access;
using Coterie.Host.Dynamo;
using Coterie.Host.Network.Tls;
using Coterie.Host.ObjectStores;
using Coterie.Host.Telemetry;
using Coterie.Model.Metadata;
using Coterie.Repair;
using Coterie.Replica.Outliers;
using Coterie.Replica.Trees;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Configuration;

/// <summary>A node's startup configuration. Created by <see cref="HostOptionsReader"/>, which lists the keys.</summary>
public sealed record HostOptions
{
    public required string ClusterName { get; init; }

    public required string DataDirectory { get; init; }

    public required string Datacenter { get; init; }

    public required string Rack { get; init; }

    /// <summary>The address that is advertised to clients.</summary>
    public required IPEndPoint CqlAddress { get; init; }

    /// <summary>The address that is advertised to other nodes.</summary>
    public required IPEndPoint PeerAddress { get; init; }

    /// <summary>Where the node listens for clients, or null if that is <see cref="CqlAddress"/>.</summary>
    internal IPEndPoint? CqlListening { get; init; }

    /// <summary>Where the node listens for other nodes, or null if that is <see cref="PeerAddress"/>.</summary>
    internal IPEndPoint? PeerListening { get; init; }

    /// <summary>The loopback admin address, for clients on this machine.</summary>
    public required IPEndPoint AdminAddress { get; init; }

    /// <summary>The admin address for other machines, or null if there is none.</summary>
    public IPEndPoint? RemoteAdminAddress { get; init; }

    /// <summary>The DynamoDB API settings, or null if the node does not serve that API.</summary>
    public DynamoOptions? Dynamo { get; init; }

    /// <summary>The key that encrypts access key secrets. If null, the node neither creates nor verifies access keys.</summary>
    public KeyFile? KeyFile { get; init; }

    /// <summary>The address of the web console, or null if it is not served.</summary>
    public IPEndPoint? ConsoleAddress { get; init; }

    /// <summary>
    /// The peer addresses of the nodes that bootstrap the cluster, in the same order on each; the first five become voters. For a joining
    /// node, the addresses of existing members.
    /// </summary>
    public required ImmutableArray<IPEndPoint> InitialNodes { get; init; }

    /// <summary>The initial nodes as configured, including unresolved names that <see cref="InitialNodes"/> omits.</summary>
    public ImmutableArray<AddressName> InitialNames { get; init; } = [];

    /// <summary>For one of the initial nodes, the peers that only <c>Join</c> lists.</summary>
    internal ImmutableArray<AddressName> FurtherNames { get; init; } = [];

    /// <summary>The member's name; null if it is configured with an IP address.</summary>
    internal MemberName? Name { get; init; }

    /// <summary>A node that has left its cluster joins again if this text has changed since it was a member. Empty for never.</summary>
    internal string RejoinToken { get; init; } = "";

    /// <summary>Resolves a host name to its addresses.</summary>
    public Func<string, IEnumerable<IPAddress>> LookUp { get; init; } = AddressName.LookUp;

    /// <summary>True if the node joins the existing cluster that <see cref="InitialNodes"/> belong to.</summary>
    public bool Joins { get; init; }

    /// <summary>Runs the <see cref="FoundingCheck"/>. If that cannot tell, the answer is for the configuration at the start.</summary>
    internal Func<Task<bool>> WouldFormAloneAsync { get; init; } = static () => Task.FromResult(false);

    /// <summary>The id or address of a permanently lost node that this one replaces when it joins. Empty for none.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>The id, name or address of a member on this node's machine, or empty. It matters only when the node joins.</summary>
    internal string Beside { get; init; } = "";

    /// <summary>All nodes that <c>Nodes</c> asks for, with this one. Empty if it asks for one.</summary>
    internal ImmutableArray<MachineNode> Machine { get; init; } = [];

    internal int Nodes => Math.Max(1, Machine.Length);

    /// <summary>True if the cluster has other nodes, which may hold replicas of this node's data.</summary>
    public bool HasOthers => Math.Max(InitialNodes.Length, InitialNames.Length) + FurtherNames.Length > (Joins ? 0 : 1);

    /// <summary>Allows bootstrapping a new cluster although this node was a member of another cluster. The old cluster's data is given up.</summary>
    public bool FormNewCluster { get; init; }

    /// <summary>Whether the messages to other data centres are compressed.</summary>
    public bool CompressesBetweenDatacenters { get; init; } = true;

    /// <summary>Lets the node serve clients even if it was down for a long time and can reach no other member.</summary>
    public bool ServesAlone { get; init; }

    /// <summary>Lets the node use a disk that an earlier start has found to be an old copy.</summary>
    public bool AcceptsOldDisk { get; init; }

    /// <summary>True if clients must authenticate.</summary>
    public bool NeedsLogin { get; init; }

    /// <summary>The file with the name and password of a cluster's first role. Null if that role is created manually.</summary>
    public string? FirstRoleFile { get; init; }

    /// <summary>The first role's name, if <see cref="FirstRoleFile"/> has only its password.</summary>
    internal string? FirstRoleName { get; init; }

    /// <summary>The audit log file, which records logins, denied requests and changes. Null for no audit log.</summary>
    public string? AuditFile { get; init; }

    /// <summary>The address at which other machines can read health and metrics, or null if there is none.</summary>
    public IPEndPoint? MetricsAddress { get; init; }

    /// <summary>The file whose first line is the token for reading metrics. Null if no token is configured.</summary>
    public string? MetricsTokenFile { get; init; }

    internal BackupOptions Backups { get; init; } = BackupOptions.Default;

    /// <summary>Where metrics and traces are exported, or null if they are not.</summary>
    public TelemetryOptions? Telemetry { get; init; }

    /// <summary>True to write each log line as a JSON object.</summary>
    public bool LogsJson { get; init; }

    public TlsOptions Tls { get; init; } = TlsOptions.None;

    internal S3Options S3 { get; init; } = new();

    /// <summary>Lets the node listen on non-loopback addresses without authentication and TLS.</summary>
    public required bool InsecureNoAuthNoTls { get; init; }

    public required TimeSpan WriteTimeout { get; init; }

    public required TimeSpan ReadTimeout { get; init; }

    /// <summary>The timeout for range reads, which are not limited to single partitions.</summary>
    public required TimeSpan RangeTimeout { get; init; }

    /// <summary>How long a stop waits for requests in flight.</summary>
    public required TimeSpan DrainTimeout { get; init; }

    /// <summary>Memory for blocks of table files.</summary>
    public required long BlockCacheBytes { get; init; }

    /// <summary>Memory for recently read rows; 0 disables the cache.</summary>
    public long RowCacheBytes { get; init; }

    /// <summary>The node's share of the machine's or container's cores, which sizes its groups of threads.</summary>
    internal int Cores { get; init; } = 1;

    /// <summary>How many nodes share this node's disk, which keeps a reserve for each.</summary>
    internal int NodesOnDisk { get => Math.Max(field, Nodes); init; }

    /// <summary>When a write counts as durable.</summary>
    public SyncMode Sync { get; init; } = SyncMode.Group;

    public TimeSpan SyncInterval { get; init; } = new StorageWriterOptions().SyncInterval;

    /// <summary>Reads and writes that take longer than this are counted and logged; 0 disables that.</summary>
    public TimeSpan SlowAfter { get; init; }

    /// <summary>Whether LOCAL_ONE means one replica. Otherwise it is served as LOCAL_QUORUM, since drivers send it by default.</summary>
    public bool IsLocalOneLiteral { get; init; }

    /// <summary>Whether writes are accepted however far their timestamps are from this node's time.</summary>
    public bool AllowsAnyTimestamp { get; init; }

    /// <summary>The file from which the operating system's boot id is read.</summary>
    public string BootIdFile { get; init; } = "/proc/sys/kernel/random/boot_id";

    public HintOptions Hints { get; init; } = HintOptions.Default;

    public DropOptions Drops { get; init; } = new();

    public RepairOptions Repair { get; init; } = new();

    public TreeOptions Trees { get; init; } = new();

    /// <summary>The thresholds for reporting outlier partitions.</summary>
    public OutlierOptions Outliers { get; init; } = new();

    /// <summary>When the cluster's format level rises.</summary>
    public FormatOptions Formats { get; init; } = new();

    /// <summary>How often the scrubber rereads the whole store from disk.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(7);

    public long ScrubBytesPerSecond { get; init; } = 8L << 20;

    /// <summary>True in lab mode, where replicas may be made to diverge on purpose.</summary>
    public bool IsLab { get; init; }

    public required LogLevel LogLevel { get; init; }
}
