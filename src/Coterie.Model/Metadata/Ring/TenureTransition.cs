using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Updates the tenures of leaderless keyspaces as ranges move. Keyspaces with equal replication share tenures.</summary>
internal static class TenureTransition
{
    /// <summary>Starts new tenures for the ranges whose replicas a metadata entry has changed.</summary>
    /// <param name="after">The metadata after the entry, with the tenures not yet updated.</param>
    public static ClusterMetadata Moved(ClusterMetadata before, ClusterMetadata after) => after with
    {
        Ring = after.Ring with
        {
            Epoch = after.Epoch,
            Tenures = ForEach(
                after,
                keyspace => (PlacementInputs.Of(before, before.Stored[keyspace.Name]), PlacementInputs.Of(after, keyspace)),
                keyspace => TenureMap.After(PlacedRange.AllOf(before, before.Stored[keyspace.Name]), PlacedRange.AllOf(after, keyspace), after)),
        },
    };

    /// <summary>Starts tenures for the moving ranges of the keyspaces that an entry has created, or placed anew, during a ring change.</summary>
    /// <remarks>Otherwise ranges with different moves would share the first tenure, and so be taken for one replica group.</remarks>
    public static ClusterMetadata Placed(ClusterMetadata before, ClusterMetadata after)
    {
        if (after.Ring.Change is null || after.FormatLevel < TenureMap.NamedSince)
        {
            return after;
        }

        var started =
            from keyspace in after.Keyspaces.Values
            where !keyspace.IsLeaderBased && !after.Ring.Tenures.ContainsKey(keyspace.Name)
            where before.Ring.Tenures.ContainsKey(keyspace.Name)
                || before.Keyspaces.GetValueOrDefault(keyspace.Name)?.Replication != keyspace.Replication
            let ranges = PlacedRange.AllOf(after, keyspace)
            let tenures = TenureMap.After(ranges, ranges, after)
            where !tenures.Spans.IsEmpty
            select KeyValuePair.Create(keyspace.Name, tenures);
        return started.ToList() is [_, ..] some ? after with { Ring = after.Ring with { Tenures = after.Ring.Tenures.AddRange(some) } } : after;
    }

    /// <summary>Returns the tenures at the end of a ring change, with the replicas of ranges that were deferred or moved in part.</summary>
    public static ImmutableSortedDictionary<string, TenureMap> HoldingBack(ClusterMetadata metadata) => ForEach(
        metadata,
        keyspace => PlacementInputs.Of(metadata, keyspace),
        keyspace => new TenureMap([.. PlacedRange.AllOf(metadata, keyspace).Select(static range => new TenureSpan(range.End, range.Tenure with { HeldBack = HeldBack(range) }))]));

    private static RangeReplicas? HeldBack(PlacedRange range) => range.IsHeldBack ? RangeReplicas.Of(range)
        : range.Later is { } later ? RangeReplicas.Of(range with { Present = range.ToCome!, ToCome = later, Step = RingStep.Filling })
        : null;

    /// <param name="key">The cache key: all inputs that determine a keyspace's result.</param>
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

    /// <summary>The keyspace-specific inputs that determine the replicas of its ranges.</summary>
    private sealed record PlacementInputs(TenureMap Tenures, ReplicationStrategy Present, ReplicationStrategy ToCome)
    {
        public static PlacementInputs Of(ClusterMetadata metadata, KeyspaceSchema keyspace) =>
            new(metadata.Ring.TenuresOf(keyspace.Name), keyspace.Replication, metadata.Ring.Change?.ReplicationOf(keyspace) ?? keyspace.Replication);
    }
}
