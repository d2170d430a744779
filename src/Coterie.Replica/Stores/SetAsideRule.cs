using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Replica.Stores;

/// <summary>
/// Decides whether an old store may be set aside. For each of its ranges, more than half of the replicas must be sound: they have their
/// data, and their own stores are not old. Pure.
/// </summary>
internal static class SetAsideRule
{
    /// <summary>Why the store must stay; null if it may be set aside.</summary>
    /// <param name="sound">The other members that have just answered that they are sound.</param>
    public static string? Obstacle(ClusterMetadata metadata, NodeId self, IReadOnlySet<NodeId> sound)
    {
        var ranges = RangesOf(metadata, self).ToList();
        var lost = metadata.Losses.Where(static loss => loss.Kind == LossKind.AllCopies).ToList();
        if (ranges.Find(range => range.Replicas.Count > 1 && IsIn(lost, range)) is { Keyspace.Name: { } name })
        {
            return $"it has the only copy of rows of the keyspace {name}";
        }

        // Ranges with few replicas come first, because waiting does not help them.
        foreach (var (keyspace, replicas) in ranges.Select(static one => (one.Keyspace.Name, one.Replicas))
            .OrderBy(static one => one.Replicas.Count))
        {
            var doubtful = replicas.Where(replica => replica.Id != self && !sound.Contains(replica.Id)).ToList();
            if (2 * (doubtful.Count + 1) >= replicas.Count)
            {
                return replicas.Count switch
                {
                    1 => $"it has the only copy of rows of the keyspace {keyspace}",
                    2 => $"it has one of only two copies of rows of the keyspace {keyspace}",
                    _ => $"it shares rows of the keyspace {keyspace} with nodes that are down, old or recovering: "
                        + string.Join(", ", doubtful.Select(static replica => replica.Label).Order(StringComparer.Ordinal)),
                };
            }
        }

        return sound.Count == 0 ? "all other nodes are down, old or recovering" : null;
    }

    private static IEnumerable<(KeyspaceSchema Keyspace, IReadOnlyList<NodeInfo> Replicas)> RangesOf(
        ClusterMetadata metadata, NodeId self) =>
        from keyspace in metadata.Stored.Values
        where !keyspace.Tables.IsEmpty
        from range in PlacedRange.AllOf(metadata, keyspace)
        where range.Present.Any(replica => replica.Id == self)
        select (keyspace, range.Present);

    private static bool IsIn(List<RangeLoss> losses, (KeyspaceSchema Keyspace, IReadOnlyList<NodeInfo> Replicas) range) =>
        losses.Exists(loss => range.Keyspace.Tables.Values
            .Any(table => loss.Covers(table.StorageId, range.Replicas.Select(static replica => replica.Id))));
}
