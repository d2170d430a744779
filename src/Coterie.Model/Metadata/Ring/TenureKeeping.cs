using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Has the tenures of all leaderless keyspaces follow their ranges. Keyspaces that are replicated alike share theirs.</summary>
internal static class TenureKeeping
{
    /// <summary>Others answer for some ranges from an entry on.</summary>
    /// <param name="after">What it makes of the metadata, but for the tenures.</param>
    public static ClusterMetadata Moved(ClusterMetadata before, ClusterMetadata after) => after with
    {
        Ring = after.Ring with
        {
            Epoch = after.Epoch,
            Tenures = ForEach(
                after,
                keyspace => (Ways.Of(before, before.Stored[keyspace.Name]), Ways.Of(after, keyspace)),
                keyspace => TenureMap.After(PlacedRange.AllOf(before, before.Stored[keyspace.Name]), PlacedRange.AllOf(after, keyspace), after.Epoch, after.NextStorageId)),
        },
    };

    /// <summary>A change of the ring ends: what is held back in it stays where it is, and what went to others in the place of somebody who is absent stays with them.</summary>
    public static ImmutableSortedDictionary<string, TenureMap> HoldingBack(ClusterMetadata metadata) => ForEach(
        metadata,
        keyspace => Ways.Of(metadata, keyspace),
        keyspace => new TenureMap([.. PlacedRange.AllOf(metadata, keyspace).Select(static range => new TenureSpan(range.End, range.Tenure with { HeldBack = HeldBack(range) }))]));

    private static RangeKeepers? HeldBack(PlacedRange range) => range.IsHeldBack ? RangeKeepers.Of(range)
        : range.Later is { } later ? RangeKeepers.Of(range with { Present = range.ToCome!, ToCome = later, Step = RingStep.Filling })
        : null;

    /// <param name="key">What the result follows from.</param>
    private static ImmutableSortedDictionary<string, TenureMap> ForEach<TKey>(ClusterMetadata metadata, Func<KeyspaceSchema, TKey> key, Func<KeyspaceSchema, TenureMap> next)
        where TKey : notnull
    {
        var tenures = metadata.Ring.Tenures.ToBuilder();
        var known = new Dictionary<TKey, TenureMap>();
        foreach (var keyspace in metadata.Stored.Values.Where(static keyspace => !keyspace.IsLeaderBased))
        {
            var from = key(keyspace);
            if (!known.TryGetValue(from, out var map))
            {
                known[from] = map = next(keyspace);
            }

            if (map.Spans.IsEmpty)
            {
                tenures.Remove(keyspace.Name);
            }
            else
            {
                tenures[keyspace.Name] = map;
            }
        }

        return tenures.ToImmutable();
    }

    /// <summary>All that says who keeps the ranges of one keyspace, and not those of another.</summary>
    private sealed record Ways(TenureMap Tenures, ReplicationStrategy Present, ReplicationStrategy ToCome)
    {
        public static Ways Of(ClusterMetadata metadata, KeyspaceSchema keyspace) =>
            new(metadata.Ring.TenuresOf(keyspace.Name), keyspace.Replication, metadata.Ring.Change?.ReplicationOf(keyspace) ?? keyspace.Replication);
    }
}
