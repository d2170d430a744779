using System.Buffers.Binary;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>Tracks each member's last known schema version, which drivers poll for schema agreement. A member's messages carry its metadata epoch, and this
/// node remembers the schema at recent epochs. A member that is down or sick counts as agreeing. That is safe because, after it returns, the member refreshes its
/// metadata before reporting any table as unknown.</summary>
internal sealed class MemberSchemas : IDisposable
{
    private const int RememberedMax = 32;

    private readonly IMetadataView _metadata;
    private readonly ILiveness _liveness;
    private readonly Func<NodeId, Epoch?> _epochOf;

    // Recent schemas, oldest first; each applies from its epoch on. Copy-on-write, and updated by one metadata change at a time.
    private volatile ClusterMetadata[] _schemas;

    /// <param name="epochOf">Returns a member's last reported epoch, or null if it has not reported one.</param>
    public MemberSchemas(IMetadataView metadata, ILiveness liveness, Func<NodeId, Epoch?> epochOf)
    {
        _metadata = metadata;
        _liveness = liveness;
        _epochOf = epochOf;
        _schemas = [metadata.Current];
        metadata.Changed += Remember;
    }

    /// <param name="now">This node's current metadata.</param>
    public Guid VersionOf(NodeId member, ClusterMetadata now)
    {
        if (!_liveness.IsHealthy(member))
        {
            return now.SchemaVersion;
        }

        var schemas = _schemas;

        // If the member has been silent since this node started, assume that it has the schema of that time.
        var epoch = _epochOf(member) ?? schemas[0].Epoch;
        return epoch == now.Epoch ? now.SchemaVersion
            : epoch < now.Epoch && Array.FindLast(schemas, schema => schema.Epoch <= epoch) is { } then ? then.SchemaVersion
            : Unknown(epoch);
    }

    public void Dispose() => _metadata.Changed -= Remember;

    /// <summary>A placeholder version, unlike any real one, for a member that is ahead of this node or far behind.</summary>
    private static Guid Unknown(Epoch epoch)
    {
        Span<byte> bytes = stackalloc byte[16];
        bytes.Clear();
        (bytes[6], bytes[8]) = (0x80, 0x80);
        BinaryPrimitives.WriteInt32BigEndian(bytes[12..], (int)epoch.Value);
        return new Guid(bytes, bigEndian: true);
    }

    private void Remember(ClusterMetadata before, ClusterMetadata after)
    {
        if (!ReferenceEquals(before.Keyspaces, after.Keyspaces))
        {
            _schemas = [.. _schemas.TakeLast(RememberedMax - 1), after];
        }
    }
}
