using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Backups.Catalog;

/// <summary>The replica placement at one moment of a backup. Ranges may move during a backup, so each node's part can have a different placement.</summary>
/// <param name="datacenter">The only data centre whose replicas count; null for all.</param>
internal sealed class BackupPlacement(ClusterMetadata metadata, string? datacenter = null)
{
    private readonly Dictionary<string, PlacedRange[]> _ranges = new(StringComparer.Ordinal);

    public Epoch Epoch => metadata.Epoch;

    /// <summary>Whether a backup of this data centre has the keyspace. Null stands for all data centres.</summary>
    public static bool HasCopies(KeyspaceSchema keyspace, string? datacenter) =>
        datacenter is null || keyspace.Replication.FactorsSeenFrom(datacenter).GetValueOrDefault(datacenter) > 0;

    /// <summary>Whether the node is a current replica of the token, not just a pending one.</summary>
    public bool Has(NodeId node, string keyspace, Token token) => Of(keyspace) is { Length: > 0 } ranges && At(ranges, token).Present.Any(replica => replica.Id == node);

    /// <summary>
    /// Returns a keyspace's ranges during a backup, split at every boundary that existed at any moment. A replica of a range's last token
    /// is therefore a replica of the whole range.
    /// </summary>
    /// <param name="moments">The placements, in time order.</param>
    public static IEnumerable<BackupRange> During(IReadOnlyList<BackupPlacement> moments, string keyspace)
    {
        var placed = moments.Select(moment => moment.Of(keyspace)).Where(static ranges => ranges.Length > 0).ToList();
        return placed.SelectMany(static ranges => ranges.Select(static range => range.End)).Distinct().Order().Select(end =>
        {
            var replicas = placed.ConvertAll(ranges => moments[0].Counted(keyspace, At(ranges, end).Present));
            return new BackupRange(end, replicas[0], [.. replicas.SelectMany(static nodes => nodes).DistinctBy(static node => node.Id)]);
        });
    }

    /// <remarks>With SimpleStrategy, LOCAL_QUORUM is a majority of all replicas, so all of them count.</remarks>
    private IReadOnlyList<NodeInfo> Counted(string keyspace, IReadOnlyList<NodeInfo> replicas) =>
        datacenter is null || metadata.Keyspaces.GetValueOrDefault(keyspace)?.Replication is SimpleStrategy
            ? replicas
            : [.. replicas.Where(replica => replica.Datacenter == datacenter)];

    private PlacedRange[] Of(string keyspace)
    {
        if (!_ranges.TryGetValue(keyspace, out var ranges))
        {
            _ranges[keyspace] = ranges = metadata.Keyspaces.TryGetValue(keyspace, out var schema) ? [.. PlacedRange.AllOf(metadata, schema)] : [];
        }

        return ranges;
    }

    /// <summary>Returns the range that contains the token. Such a range always exists, because the last range ends at the maximum token.</summary>
    private static PlacedRange At(PlacedRange[] ranges, Token token) => ranges[token.FindRange<PlacedRange>(ranges, static range => range.End)];
}

/// <param name="End">The range's last token, inclusive.</param>
/// <param name="First">The replicas when the backup began. Any majority of them has every earlier QUORUM write.</param>
/// <param name="All">All nodes that were replicas at any moment of the backup.</param>
internal readonly record struct BackupRange(Token End, IReadOnlyList<NodeInfo> First, IReadOnlyList<NodeInfo> All);
