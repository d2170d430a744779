using System.Globalization;
using Coterie.Model.Metadata;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>The inputs from which system tables are computed: the metadata at query time and this node's state.</summary>
internal readonly record struct SystemSource(ClusterMetadata Metadata, NodeId Self, long StartedAtSeconds, MemberSchemas Schemas, NodeTables Tables, Func<IReadOnlyList<CqlConnection>> Connections)
{
    /// <summary>The Cassandra version reported to drivers: 4.0 enables peers_v2 and virtual tables; 5.0 would promise vectors, SAI and masking.</summary>
    public const string ReleaseVersion = "4.1.4";

    /// <summary>Whether a peer has been announced to clients (<see cref="Server.Cql.Events.AnnouncedNodes"/>).</summary>
    public Func<NodeId, bool> IsAnnounced { get; init; } = static _ => true;

    public static string NativeProtocolVersion => ProtocolVersions.Maximum.ToString(CultureInfo.InvariantCulture);
}
