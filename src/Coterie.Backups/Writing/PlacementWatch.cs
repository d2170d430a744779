using System.Collections.Concurrent;
using Coterie.Backups.Catalog;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;

namespace Coterie.Backups.Writing;

/// <summary>
/// Records the replica placements while a node makes its checkpoint. A part carries the metadata from after the checkpoint, which may
/// give the node ranges whose rows arrived too late for it.
/// </summary>
internal sealed class PlacementWatch : IDisposable
{
    private readonly IMetadataView _metadata;
    private readonly ConcurrentQueue<ClusterMetadata> _later = [];

    public PlacementWatch(IMetadataView metadata)
    {
        _metadata = metadata;
        metadata.Changed += Record;
        First = metadata.Current;
    }

    /// <summary>The metadata when the watch began.</summary>
    public ClusterMetadata First { get; }

    /// <summary>Returns the ranges of which the node is a replica by the last metadata, but was not all the time.</summary>
    public IEnumerable<LackingRange> GainedBy(NodeId node, ClusterMetadata last)
    {
        if (ReferenceEquals(First.Ring, last.Ring))
        {
            yield break;
        }

        var moments = _later.Prepend(First).Append(last)
            .Select(static one => (one.Keyspaces, Placement: new BackupPlacement(one))).ToList();
        foreach (var keyspace in last.Keyspaces.Keys)
        {
            var placements = moments.FindAll(one => one.Keyspaces.ContainsKey(keyspace)).ConvertAll(static one => one.Placement);
            var after = Token.Minimum;
            foreach (var end in BackupPlacement.During(placements, keyspace).Select(static range => range.End))
            {
                if (placements[^1].Has(node, keyspace, end) && !placements.TrueForAll(one => one.Has(node, keyspace, end)))
                {
                    yield return new LackingRange(keyspace, null, after.Value, end.Value);
                }

                after = end;
            }
        }
    }

    public void Dispose() => _metadata.Changed -= Record;

    private void Record(ClusterMetadata before, ClusterMetadata after)
    {
        if (!ReferenceEquals(before.Ring, after.Ring))
        {
            _later.Enqueue(after);
        }
    }
}
