using System.Collections.Immutable;
using System.Net;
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
using Coterie.Repair;
using Coterie.Replica.Indexes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Outliers;
using Coterie.Replica.RaftGroups;
using Coterie.Server;
using Coterie.Server.Cql.Connections;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Node;

/// <summary>What a node is told about itself and its cluster. Checked by whoever reads the configuration.</summary>
public sealed record NodeOptions
{
    public required string ClusterName { get; init; }

    /// <summary>Where it listens for its peers, and what it is called by them.</summary>
    public required IPEndPoint PeerAddress { get; init; }

    /// <summary>Where it listens for CQL clients, and where drivers are told to find it.</summary>
    public required IPEndPoint CqlAddress { get; init; }

    public required IPEndPoint AdminAddress { get; init; }

    /// <summary>The peer addresses of all first members, in the same order on every node; the first five vote.</summary>
    public required ImmutableArray<IPEndPoint> InitialNodes { get; init; }

    /// <summary>It joins the cluster that <see cref="InitialNodes"/> are members of, and is not among them.</summary>
    public bool Joins { get; init; }

    /// <summary>The id or an address of a node that is gone for good, whose place this one takes as it joins; empty: none.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>It has been a member of a cluster, and its store is gone: it joins one again, and forms none.</summary>
    public bool HasBeenMember { get; init; }

    /// <summary>The operator has asked for a new cluster. The node does not give it up for an older one.</summary>
    public bool FormsNewCluster { get; init; }

    /// <summary>It serves clients although it was down for long and reaches no other member.</summary>
    public bool ServesAlone { get; init; }

    /// <summary>Clients must show who they are, and may do what their roles may.</summary>
    public bool NeedsLogin { get; init; }

    public string Datacenter { get; init; } = "datacenter1";

    public string Rack { get; init; } = "rack1";

    /// <summary>Of a table of DynamoDB's API that is created through this node without a tag that says otherwise.</summary>
    public TableMode DynamoMode { get; init; }

    public FormatOptions Formats { get; init; } = new();

    public MetadataLogOptions MetadataLog { get; init; } = new();

    public RequestTimeouts Timeouts { get; init; } = new();

    /// <summary>Reads and writes that take longer are counted and logged; 0: none are.</summary>
    public TimeSpan SlowAfter { get; init; }

    public ListenerOptions Listener { get; init; } = new();

    public TransportOptions Transport { get; init; } = new();

    public FailureDetectionOptions FailureDetection { get; init; } = new();

    public RingOptions Ring { get; init; } = new();

    public DropOptions Drops { get; init; } = new();

    public CoordinatorOptions Coordinator { get; init; } = CoordinatorOptions.Default;

    public LeaderOptions Leaders { get; init; } = new();

    public GroupOptions Groups { get; init; } = new();

    public HintOptions Hints { get; init; } = HintOptions.Default;

    /// <summary>How long the start waits for the hints that are kept here to be counted.</summary>
    public TimeSpan HintsLoadTimeout { get; init; } = TimeSpan.FromMinutes(5);

    public StorageWriterOptions Writer { get; init; } = new();

    /// <summary>Memory for rows that were read lately; taken as it is needed.</summary>
    public long RowCacheBytes { get; init; } = 16L << 20;

    public TreeLeavesOptions Leaves { get; init; } = new();

    public TreeOptions Trees { get; init; } = new();

    public IndexOptions Indexes { get; init; } = new();

    /// <summary>Which partitions are told of.</summary>
    public OutlierOptions Outliers { get; init; } = new();

    public RepairOptions Repair { get; init; } = new();

    /// <summary>How long the start waits for a first opinion of every peer before CQL opens without it.</summary>
    public TimeSpan FirstRoundTimeout { get; init; } = TimeSpan.FromSeconds(2);
}
