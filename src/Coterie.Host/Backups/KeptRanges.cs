using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Host.Backups;

/// <summary>Who keeps which ranges at one moment of a backup. Ranges may move while it is taken, and a node's part has what the node kept by then.</summary>
internal sealed class KeptRanges(ClusterMetadata metadata)
{
    private readonly Dictionary<string, PlacedRange[]> _ranges = new(StringComparer.Ordinal);

    public Epoch Epoch => metadata.Epoch;

    /// <summary>Whether the node is a replica of the token, and not only to become one.</summary>
    public bool Has(NodeId node, string keyspace, Token token) => Of(keyspace) is { Length: > 0 } ranges && At(ranges, token).Present.Any(replica => replica.Id == node);

    /// <summary>The ranges of a keyspace during a backup. They are cut wherever one ended at any of its moments, so that who keeps the last token of one keeps all of it.</summary>
    /// <param name="moments">In order.</param>
    public static IEnumerable<BackupRange> During(IReadOnlyList<KeptRanges> moments, string keyspace)
    {
        var placed = moments.Select(moment => moment.Of(keyspace)).Where(static ranges => ranges.Length > 0).ToList();
        return placed.SelectMany(static ranges => ranges.Select(static range => range.End)).Distinct().Order().Select(end =>
        {
            var replicas = placed.ConvertAll(ranges => At(ranges, end).Present);
            return new BackupRange(end, replicas[0], [.. replicas.SelectMany(static nodes => nodes).DistinctBy(static node => node.Id)]);
        });
    }

    private PlacedRange[] Of(string keyspace)
    {
        if (!_ranges.TryGetValue(keyspace, out var ranges))
        {
            _ranges[keyspace] = ranges = metadata.Keyspaces.TryGetValue(keyspace, out var schema) ? [.. PlacedRange.AllOf(metadata, schema)] : [];
        }

        return ranges;
    }

    /// <summary>The last range ends at the greatest token, so there is one.</summary>
    private static PlacedRange At(PlacedRange[] ranges, Token token) => ranges[token.FindRange<PlacedRange>(ranges, static range => range.End)];
}

/// <param name="End">The last token that belongs to it.</param>
/// <param name="First">Who kept it when the backup began: a majority of them has what had been written at QUORUM.</param>
/// <param name="All">Who kept it at any moment of the backup.</param>
internal readonly record struct BackupRange(Token End, IReadOnlyList<NodeInfo> First, IReadOnlyList<NodeInfo> All);
