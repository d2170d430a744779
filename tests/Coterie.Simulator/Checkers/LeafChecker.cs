using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Simulator.Cluster;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Simulator.Checkers;

/// <summary>Checks that each Merkle leaf that is clean on a running node's disk has the hash of its rows.</summary>
public static class LeafChecker
{
    /// <summary>A description of the first wrong leaf, or null if there is none.</summary>
    public static string? Wrong(SimulatedCluster cluster) => (
        from node in cluster.Nodes
        where node.IsServing && node.Disk.IsDamaged is null
        from table in node.Node!.Leaves.Survey.Tables()
        let wrong = WrongIn(node.Engine!, KeyRange.Of(new StorageId(table)))
        where wrong is not null
        select $"a clean Merkle leaf of table {table} on n{node.Number} does not match its rows: {wrong}").FirstOrDefault();

    private static string? WrongIn(IStorageReader store, KeyRange table)
    {
        var end = table.Upper;
        using var records = store.Scan(StorageArea.Trees, table.Lower, table.Upper, reverse: true);
        while (records.MoveNext())
        {
            var leaf = Leaf.Decode(records.Key, records.Value);
            if (leaf.IsClean && SumOf(store, leaf, end) is var rows
                && (rows.Hash != leaf.Hash || rows.Count != leaf.Count || rows.OldestPurgeable < leaf.OldestPurgeable))
            {
                return $"it has {new LeafSum(leaf.Hash, leaf.Count, leaf.OldestPurgeable, leaf.Tombstones)}, and they have {rows}";
            }

            end = leaf.Start;
        }

        return null;
    }

    private static LeafSum SumOf(IStorageReader store, Leaf leaf, byte[] end)
    {
        var sum = LeafSum.Empty;
        using var rows = store.Scan(StorageArea.Data, leaf.Start, end, reverse: false);
        while (rows.MoveNext())
        {
            sum = sum.Plus(LeafSum.Of(rows.Key, rows.Value, now: default));
        }

        return sum;
    }
}
