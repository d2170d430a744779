using System.Collections.Immutable;
using System.Net;
using Coterie.Backups;
using Coterie.Cluster.Drops;
using Coterie.Cluster.Formats;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.RaftGroups;
using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata;
using Coterie.Repair;
using Coterie.Replica;
using Coterie.Replica.Indexes;
using Coterie.Replica.Outliers;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Trees;
using Coterie.Server;
using Coterie.Server.Cql.Connections;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Node;

/// <summary>The configuration of a node and its cluster. The code that loads it validates it.</summary>
public sealed record NodeOptions
{
    public required string ClusterName { get; init; }

    /// <summary>The name that resolves to <see cref="PeerAddress"/>; null if the node is known only by that address.</summary>
    public MemberName? Name { get; init; }

    /// <summary>The address on which the node listens for its peers, and by which they know it.</summary>
    public required IPEndPoint PeerAddress { get; init; }

    /// <summary>The address that the network binds in place of <see cref="PeerAddress"/>; null if it binds that one.</summary>
    public IPEndPoint? PeerListening { get; init; }

    /// <summary>The address on which the node listens for CQL clients, and which it advertises to drivers.</summary>
    public required IPEndPoint CqlAddress { get; init; }

    public required IPEndPoint AdminAddress { get; init; }

    /// <summary>The initial members' names or peer addresses, in the same order on every node. The first five are voters.</summary>
    public required ImmutableArray<EndPoint> InitialNodes { get; init; }

    /// <inheritdoc cref="BootstrapSettings.FurtherNodes"/>
    public ImmutableArray<EndPoint> FurtherNodes { get; init; } = [];

    /// <summary>Whether the node joins the existing cluster of <see cref="InitialNodes"/> instead of being one of them.</summary>
    public bool Joins { get; init; }

    /// <inheritdoc cref="Admission.WouldFormAloneAsync"/>
    public Func<Task<bool>> WouldFormAloneAsync { get; init; } = static () => Task.FromResult(false);

    /// <summary>The id or address of a permanently lost node that this one replaces when it joins; empty for none.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>The ids or addresses of nodes on this node's machine, with commas. It matters only when the node joins.</summary>
    public string Beside { get; init; } = "";

    /// <summary>Whether the node was a member before it lost its store. It then only rejoins, and never bootstraps a cluster.</summary>
    public bool HasBeenMember { get; init; }

    /// <summary>Whether the operator explicitly asked for a new cluster. If so, the node keeps running even if an older cluster lists it.</summary>
    public bool FormsNewCluster { get; init; }

    /// <summary>Whether to serve clients after a long downtime even if no other member is reachable.</summary>
    public bool ServesAlone { get; init; }

    /// <summary>Whether to use a store that an earlier start has found to be old. It then counts as having lost writes.</summary>
    public bool AcceptsOldDisk { get; init; }

    /// <summary>Whether clients must authenticate, and are limited to their roles' permissions.</summary>
    public bool NeedsLogin { get; init; }

    public string Datacenter { get; init; } = "datacenter1";

    public string Rack { get; init; } = "rack1";

    /// <summary>The default mode of DynamoDB tables created through this node. A tag on the table overrides it.</summary>
    public TableMode DynamoMode { get; init; }

    public FormatOptions Formats { get; init; } = new();

    public MetadataLogOptions MetadataLog { get; init; } = new();

    public RequestTimeouts Timeouts { get; init; } = new();

    /// <summary>Reads and writes slower than this are counted and logged. Zero disables this.</summary>
    public TimeSpan SlowAfter { get; init; }

    /// <summary>Whether LOCAL_ONE means one replica. Otherwise it is served as LOCAL_QUORUM, since drivers send it by default.</summary>
    public bool IsLocalOneLiteral { get; init; }

    /// <summary>Whether writes are accepted however far their timestamps are from this node's time.</summary>
    public bool AllowsAnyTimestamp { get; init; }

    public ListenerOptions Listener { get; init; } = new();

    public TransportOptions Transport { get; init; } = new();

    public FailureDetectionOptions FailureDetection { get; init; } = new();

    public RingOptions Ring { get; init; } = new();

    public DropOptions Drops { get; init; } = new();

    public CoordinatorOptions Coordinator { get; init; } = CoordinatorOptions.Default;

    public LeaderOptions Leaders { get; init; } = new();

    public GroupOptions Groups { get; init; } = new();

    public HintOptions Hints { get; init; } = HintOptions.Default;

    /// <summary>How long startup waits for the stored hints to be counted.</summary>
    public TimeSpan HintsLoadTimeout { get; init; } = TimeSpan.FromMinutes(5);

    public StorageWriterOptions Writer { get; init; } = new();

    /// <summary>The maximum size of the row cache, which is allocated on demand.</summary>
    public long RowCacheBytes { get; init; } = 16L << 20;

    /// <summary>The memory for the keys of feeds' pending rows. Rows beyond it are found by a scan.</summary>
    public long FeedOutboxBytes { get; init; } = 64L * 1024 * 1024;

    public StepSizes Steps { get; init; } = StepSizes.Default;

    public MerkleLeavesOptions Leaves { get; init; } = new();

    public TreeOptions Trees { get; init; } = new();

    public IndexOptions Indexes { get; init; } = new();

    /// <summary>The thresholds for reporting outlier partitions.</summary>
    public OutlierOptions Outliers { get; init; } = new();

    public RepairOptions Repair { get; init; } = new();

    public BackupOptions Backups { get; init; } = BackupOptions.Default;

    /// <summary>How long startup waits to learn every peer's liveness before it opens the CQL port anyway.</summary>
    public TimeSpan FirstRoundTimeout { get; init; } = TimeSpan.FromSeconds(2);
}
