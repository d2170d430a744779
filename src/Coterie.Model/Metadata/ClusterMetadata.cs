using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using Coterie.Model.Deletes;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>
/// The immutable state that all nodes agree on: members, tokens and schema. Applying the next metadata log entry produces the next epoch,
/// so equal epochs mean equal values.
/// </summary>
public sealed record ClusterMetadata
{
    private StrongBox<Guid>? _schemaVersion;
    private ImmutableSortedDictionary<string, KeyspaceSchema>? _stored;

    public static ClusterMetadata Empty { get; } = new();

    public Epoch Epoch { get; init; }

    public ClusterId ClusterId { get; init; }

    public string ClusterName { get; init; } = "";

    /// <summary>The members, sorted by <see cref="NodeId"/>. Empty before bootstrap.</summary>
    public ImmutableSortedDictionary<NodeId, NodeInfo> Nodes { get; init; } = ImmutableSortedDictionary<NodeId, NodeInfo>.Empty;

    /// <summary>The voters for the next log entry, at most <see cref="Limits.VotersMax"/>. See <see cref="VoterPlacement"/>.</summary>
    public ImmutableArray<IPEndPoint> Voters { get; init; } = [];

    /// <summary>The keyspaces visible to users. Code that stores, moves or compares rows uses <see cref="Stored"/> instead.</summary>
    public ImmutableSortedDictionary<string, KeyspaceSchema> Keyspaces
    {
        get;
        init
        {
            field = value;
            _schemaVersion = null;
            _stored = null;
        }
    }
    = ImmutableSortedDictionary.Create<string, KeyspaceSchema>(StringComparer.Ordinal);

    /// <summary>The dropped keyspaces that can be restored, by names such as <c>shop@17</c>. Empty before format level 7.</summary>
    public ImmutableSortedDictionary<string, KeyspaceSchema> DroppedKeyspaces
    {
        get;
        init
        {
            field = value;
            _stored = null;
        }
    }
    = ImmutableSortedDictionary.Create<string, KeyspaceSchema>(StringComparer.Ordinal);

    /// <summary>
    /// All keyspaces and tables that have stored rows, including dropped ones that can be restored. Replicas repair, move and stream them
    /// all alike; only client requests exclude the dropped ones.
    /// </summary>
    public ImmutableSortedDictionary<string, KeyspaceSchema> Stored => _stored ??= StoredOf(Keyspaces, DroppedKeyspaces);

    /// <summary>The roles and their permissions, by name. Empty before format level 6.</summary>
    public ImmutableSortedDictionary<string, Role> Roles { get; init; } = ImmutableSortedDictionary.Create<string, Role>(StringComparer.Ordinal);

    /// <summary>The state of current and past range moves. Always <see cref="RingState.AtRest"/> before format level 7.</summary>
    public RingState Ring { get; init; } = RingState.AtRest;

    /// <summary>The last reset of floors. The default value before format level 10.</summary>
    public FloorReset FloorReset { get; init; }

    /// <summary>The last recorded rollback of the cluster. The default value if there was none, and before format level 12.</summary>
    public Rollback Rollback { get; init; }

    /// <summary>The records of ranges that have lost a quorum of their copies, or all. Empty before format level 13.</summary>
    public ImmutableArray<RangeLoss> Losses { get; init; } = [];

    /// <summary>The ids of tables that had a feed and are gone, oldest first (<see cref="TableIds"/>). Empty before level 10.</summary>
    public ImmutableArray<Guid> RetiredTableIds { get; init; } = [];

    /// <summary>The version of the formats that members store and send. It never decreases.</summary>
    public FormatLevel FormatLevel { get; init; }

    /// <summary>The <c>schema_version</c> that drivers compare between nodes for schema agreement. Computed on first use.</summary>
    public Guid SchemaVersion => (_schemaVersion ??= new StrongBox<Guid>(SchemaDigest.Of(Keyspaces))).Value;

    /// <summary>The next storage id to assign. It never decreases.</summary>
    public uint NextStorageId { get; init; } = 1;

    /// <summary>All tables whose rows the nodes keep, including the dropped ones.</summary>
    public IEnumerable<TableSchema> StoredTables => Stored.Values.SelectMany(static keyspace => keyspace.Tables.Values);

    /// <summary>The stored tables that are not dropped, including the parts of feeds.</summary>
    public IEnumerable<TableSchema> TablesInUse => Keyspaces.Values.SelectMany(static keyspace => keyspace.TablesInUse);

    public bool IsBootstrapped => !Nodes.IsEmpty;

    public int CountMachines() => Nodes.Values.DistinctBy(static node => node.Machine).Count();

    /// <summary>Whether a record of this kind concerns the table on all of these replicas.</summary>
    public bool HasLoss(LossKind kind, StorageId table, IEnumerable<NodeId> replicas) =>
        Losses.Any(loss => loss.Kind == kind && loss.Covers(table, replicas));

    /// <summary>Finds a member by id, name or address (<see cref="NodeNames"/>); null if there is no unique match.</summary>
    public NodeInfo? MemberNamed(string name) => NodeNames.Find(Nodes.Values, name);

    /// <summary>Whether both nodes are members, in different data centres.</summary>
    public bool AreFarApart(NodeId one, NodeId other) =>
        Nodes.TryGetValue(one, out var first) && Nodes.TryGetValue(other, out var second) && first.Datacenter != second.Datacenter;

    /// <summary>The member with this peer address; null if there is none. <see cref="Voters"/> are listed by peer address.</summary>
    public NodeId? MemberAt(IPEndPoint peerAddress)
    {
        foreach (var node in Nodes.Values)
        {
            if (node.PeerAddress.Equals(peerAddress))
            {
                return node.Id;
            }
        }

        return null;
    }

    /// <summary>The member with exactly this name; null if there is none.</summary>
    public NodeId? MemberWith(MemberName? name) => name is null ? null : Nodes.Values.FirstOrDefault(node => name.Equals(node.Name))?.Id;

    public TableSchema? Table(string keyspace, string table) =>
        Keyspaces.TryGetValue(keyspace, out var found) ? found.Tables.GetValueOrDefault(table) : null;

    private static ImmutableSortedDictionary<string, KeyspaceSchema> StoredOf(ImmutableSortedDictionary<string, KeyspaceSchema> keyspaces, ImmutableSortedDictionary<string, KeyspaceSchema> dropped)
    {
        var all = keyspaces.AddRange(dropped);
        return all.SetItems(all.Select(static pair => KeyValuePair.Create(pair.Key, pair.Value.Stored())));
    }
}
