using System.Buffers.Binary;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// Which version of the schema each member has, as last heard: drivers take a change for done when all say the same. A member's messages say up to which epoch
/// it has the metadata; this node remembers what the schema was then. One that is down is not waited for: when it is back, it asks before it says that it does not know a table.
/// </summary>
internal sealed class MemberSchemas : IDisposable
{
    private const int RememberedMax = 32;

    private readonly IMetadataView _metadata;
    private readonly ILiveness _liveness;
    private readonly Func<NodeId, Epoch?> _heard;

    // The oldest first, each from its epoch on. Replaced, never changed; written by one change of the metadata at a time.
    private volatile ClusterMetadata[] _schemas;

    /// <param name="heard">The epoch that a member has; null: nothing was heard of it.</param>
    public MemberSchemas(IMetadataView metadata, ILiveness liveness, Func<NodeId, Epoch?> heard)
    {
        _metadata = metadata;
        _liveness = liveness;
        _heard = heard;
        _schemas = [metadata.Current];
        metadata.Changed += Remember;
    }

    /// <param name="now">What the node that answers has.</param>
    public Guid VersionOf(NodeId member, ClusterMetadata now)
    {
        if (!_liveness.IsAlive(member))
        {
            return now.SchemaVersion;
        }

        var schemas = _schemas;

        // One that has been silent since this node started had what there was then, for all that anybody knows.
        var epoch = _heard(member) ?? schemas[0].Epoch;
        return epoch == now.Epoch ? now.SchemaVersion
            : epoch < now.Epoch && Array.FindLast(schemas, schema => schema.Epoch <= epoch) is { } then ? then.SchemaVersion
            : Unknown(epoch);
    }

    public void Dispose() => _metadata.Changed -= Remember;

    /// <summary>It is ahead of this node, or far behind: another version than any that there is.</summary>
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
        if (!ReferenceEquals(before.Keyspaces, after.Keyspaces) || before.FormatLevel != after.FormatLevel)
        {
            _schemas = [.. _schemas.TakeLast(RememberedMax - 1), after];
        }
    }
}
