using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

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
        var ranges = metadata.Stored.Values.Where(static keyspace => !keyspace.Tables.IsEmpty)
            .SelectMany(keyspace => PlacedRange.AllOf(metadata, keyspace).Select(range => (keyspace.Name, Replicas: range.Present)))
            .Where(range => range.Replicas.Any(replica => replica.Id == self));

        // Ranges with few replicas come first, because waiting does not help them.
        foreach (var (keyspace, replicas) in ranges.OrderBy(static range => range.Replicas.Count))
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
}
