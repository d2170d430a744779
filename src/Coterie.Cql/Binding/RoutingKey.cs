using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>
/// Finds the bind markers that drivers use for token-aware routing. If a column has several (<c>IN (?, ?)</c>, batches), the last is used,
/// as in Cassandra. Any replica of any of the partitions will do, so the choice affects only locality.
/// </summary>
internal static class RoutingKey
{
    /// <param name="markers">The bind markers of statements on this table.</param>
    public static ImmutableArray<ushort> Of(TableSchema table, ImmutableArray<BindMarker> markers)
    {
        var found = ImmutableArray.CreateBuilder<ushort>(table.PartitionKey.Length);
        foreach (var column in table.PartitionKey)
        {
            var last = markers.Length - 1;
            while (last >= 0 && markers[last].Receiver != column.Name)
            {
                last--;
            }

            if (last < 0)
            {
                return [];
            }

            found.Add((ushort)last);
        }

        return found.MoveToImmutable();
    }
}
