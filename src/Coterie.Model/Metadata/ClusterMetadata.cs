using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Rows;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>
/// Everything that all nodes must agree on, as one immutable value: who they are, which tokens they own, the schema. Changed only by
/// applying the next entry of the metadata log, which makes the next epoch; equal epochs mean equal values.
/// </summary>
public sealed record ClusterMetadata
{
    private StrongBox<Guid>? _schemaVersion;
    private ImmutableSortedDictionary<string, KeyspaceSchema>? _stored;

    public static ClusterMetadata Empty { get; } = new();

    public Epoch Epoch { get; init; }

    public ClusterId ClusterId { get; init; }

    public string ClusterName { get; init; } = "";

    /// <summary>The members, in the order of <see cref="NodeId"/>. Empty before formation.</summary>
    public ImmutableSortedDictionary<NodeId, NodeInfo> Nodes { get; init; } = ImmutableSortedDictionary<NodeId, NodeInfo>.Empty;

    /// <summary>Who votes on the next entry; at most <see cref="Limits.VotersMax"/>. Before formation: the first of the initial list.</summary>
    public ImmutableArray<IPEndPoint> Voters { get; init; } = [];

    /// <summary>What users see. Whoever keeps, moves or compares rows goes by <see cref="Stored"/>.</summary>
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

    /// <summary>Keyspaces that were dropped and can come back, by the names that they have meanwhile (<see cref="Model.Metadata.Drops.DroppedNames"/>). None before format level 7.</summary>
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
    /// All keyspaces and tables whose rows are kept: those that users see, and those that were dropped and can come back. For replicas there is no difference: the rows are compared, moved and given to new nodes.
    /// Only requests of clients are not for them.
    /// </summary>
    public ImmutableSortedDictionary<string, KeyspaceSchema> Stored => _stored ??= StoredOf(Keyspaces, DroppedKeyspaces);

    /// <summary>Who may connect, and do what. Empty before format level 6.</summary>
    public ImmutableSortedDictionary<string, Role> Roles { get; init; } = ImmutableSortedDictionary.Create<string, Role>(StringComparer.Ordinal);

    /// <summary>What moves between the members, or has moved. At rest before format level 7.</summary>
    public RingState Ring { get; init; } = RingState.AtRest;

    /// <summary>Which forms the members store and send. Only rises.</summary>
    public FormatLevel FormatLevel
    {
        get;
        init
        {
            field = value;
            _schemaVersion = null;
        }
    }

    /// <summary>What digests of rows stand for between the members.</summary>
    public DigestForm DigestForm => DigestForms.Of(FormatLevel);

    /// <summary>What drivers see as <c>schema_version</c>, and compare between nodes until it agrees. Worked out when it is first asked for.</summary>
    public Guid SchemaVersion => (_schemaVersion ??= new StrongBox<Guid>(SchemaDigest.Of(Keyspaces, FormatLevel))).Value;

    /// <summary>The next storage id to hand out. Only rises.</summary>
    public uint NextStorageId { get; init; } = 1;

    public bool IsFormed => !Nodes.IsEmpty;

    /// <summary>The member that an operator names (<see cref="NodeNames"/>); null: none, or several.</summary>
    public NodeInfo? MemberNamed(string name) =>
        NodeNames.Find(Nodes.Values, name, static node => node.Id.ToString(), static node => [node.CqlAddress, node.PeerAddress, node.AdminAddress]);

    /// <summary>Who listens for peers at this address, or is a voter by it; null: no member.</summary>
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

    public TableSchema? Table(string keyspace, string table) =>
        Keyspaces.TryGetValue(keyspace, out var found) ? found.Tables.GetValueOrDefault(table) : null;

    private static ImmutableSortedDictionary<string, KeyspaceSchema> StoredOf(ImmutableSortedDictionary<string, KeyspaceSchema> keyspaces, ImmutableSortedDictionary<string, KeyspaceSchema> dropped)
    {
        var all = keyspaces.AddRange(dropped);
        return all.SetItems(all.Where(static pair => !pair.Value.Dropped.IsEmpty).Select(static pair => KeyValuePair.Create(pair.Key, pair.Value.Stored())));
    }
}
