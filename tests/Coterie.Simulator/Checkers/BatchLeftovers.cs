using Coterie.Model.Items;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Checkers;

/// <summary>Finds leftover records and write intents of leader-based logged batches. Ignores data in ranges that a node no longer replicates.</summary>
public static class BatchLeftovers
{
    /// <returns>A description of one leftover, or null if there is none.</returns>
    public static string? In(SimulatedCluster cluster, string keyspace) =>
        AllIn(cluster, keyspace).Select(static leftover => leftover.Description).FirstOrDefault();

    public static bool HasRecord(SimulatedCluster cluster, string keyspace) =>
        AllIn(cluster, keyspace).Any(static leftover => leftover.IsRecord);

    private static IEnumerable<(bool IsRecord, string Description)> AllIn(SimulatedCluster cluster, string keyspace)
    {
        var tables = cluster.Newest.Keyspaces[keyspace].Tables.Values.ToDictionary(static table => table.StorageId);
        foreach (var node in cluster.Nodes)
        {
            using var cursor = node.Engine!.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
            while (cursor.MoveNext())
            {
                if (tables.TryGetValue(DataKey.TableOf(cursor.Key), out var table) && table.IsCompanion() is var isRecord
                    && Has(cursor.Value, isRecord ? ItemSchema.ItemColumn.Value : PartitionIntent.Column.Value)
                    && node.Node!.Maps!.For(table.Keyspace)!.Lookup(DataKey.TokenOf(cursor.Key)).Contains(node.Node.Id))
                {
                    var (kind, key) = (isRecord ? "record" : "hold", Convert.ToHexString(cursor.Key));
                    yield return (isRecord, $"{node.Machine.Name} still has a {kind} in {table.Name} at {key}");
                }
            }
        }
    }

    private static bool Has(ReadOnlySpan<byte> row, int column)
    {
        for (var cells = new RowReader(row); cells.MoveNext();)
        {
            if (cells.Part == RowPart.SimpleColumn && cells.Column.Value == column && cells.Cell.Kind == CellKind.Plain)
            {
                return true;
            }
        }

        return false;
    }
}
