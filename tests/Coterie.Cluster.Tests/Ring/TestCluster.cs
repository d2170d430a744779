using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>The metadata and liveness of a cluster as one node sees them, with a metadata log that decides at once.</summary>
internal sealed class TestCluster : IMetadataView, IMetadataChanger, ILiveness, ILogger<RingProposals>
{
    event Action<ClusterMetadata, ClusterMetadata>? IMetadataView.Changed { add { } remove { } }

    event Action<NodeId, bool>? ILiveness.Changed { add { } remove { } }

    public ClusterMetadata Current { get; set; } = ClusterMetadata.Empty;

    public HashSet<NodeId> Down { get; } = [];

    /// <summary>The changes that were sent to the metadata log.</summary>
    public List<MetadataChange> Proposed { get; } = [];

    /// <summary>A change of another node, which the log decides just before a proposed one.</summary>
    public MetadataChange? Rival { get; set; }

    public List<string> Logged { get; } = [];

    /// <summary>Forms the cluster from the nodes 1 to <paramref name="nodes"/>, with the keyspace "k" if a replication is given.</summary>
    public TestCluster Form(int nodes, ReplicationStrategy? replication = null)
    {
        var members = TokenAllocation.Even([.. Enumerable.Range(1, nodes).Select(static number => TestNodes.Node(number))]);
        Apply(new FormCluster(new ClusterId(new Guid(1, 2, 3, new byte[8])), "c", members) { FormatLevel = FormatLevel.Newest });
        if (replication is not null)
        {
            var keyspace = new KeyspaceSchema("k", replication);
            var table = new TableSchema("k", "t", Guid.Empty, new StorageId(1), [], TableOptions.Default);
            Current = Current with { Keyspaces = Current.Keyspaces.Add("k", keyspace with { Tables = keyspace.Tables.Add("t", table) }) };
        }

        return this;
    }

    public void Apply(MetadataChange change)
    {
        var outcome = MetadataTransition.Apply(Current, change);
        Assert.True(outcome.Changed, outcome.Message);
        Current = outcome.Metadata;
    }

    public RingProposals ProposalsOf(int node) => new(TestNodes.Id(node), this, this, this, this);

    public bool IsAlive(NodeId node) => !Down.Contains(node);

    Task<ChangeResult> IMetadataChanger.ChangeAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        Proposed.Add(change);
        if (Rival is not null)
        {
            Apply(Rival);
        }

        var outcome = MetadataTransition.Apply(Current, change);
        Current = outcome.Metadata;
        return Task.FromResult(new ChangeResult(outcome, null));
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Logged.Add(formatter(state, exception));
}
