using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Simulator.Cluster;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Simulator.Checkers;

/// <summary>
/// Checks the nodes' Merkle leaves, on disk and in memory. A clean one must have the hash of its rows. Equal hashes must mean equal rows,
/// on any two nodes and at any two times of a run.
/// </summary>
public sealed class LeafChecker
{
    /// <summary>For each stored hash, the hash of the rows that it was first seen with, and where.</summary>
    private readonly Dictionary<UInt128, (UInt128 Rows, int Node)> _seen = [];

    private readonly Dictionary<int, (MerkleLeaves Leaves, long Batch)> _observed = [];

    /// <summary>A description of the first wrong leaf, or null if there is none.</summary>
    public string? Wrong { get; private set; }

    /// <summary>Checks the tables of a node that have changed since the last call.</summary>
    /// <param name="isFinal">True to check all of its leaves. Otherwise only those that were written to are checked.</param>
    public void Observe(SimulatedNode node, bool isFinal = false)
    {
        if (Wrong is not null || node is not { IsServing: true, Disk.IsDamaged: null, Node.Leaves: var leaves })
        {
            return;
        }

        var since = isFinal || !_observed.TryGetValue(node.Number, out var last) || last.Leaves != leaves ? -1 : last.Batch;
        _observed[node.Number] = (leaves, leaves.CommittedBatch);
        foreach (var table in since == leaves.CommittedBatch ? [] : leaves.Survey.Tables())
        {
            var keys = KeyRange.Of(new StorageId(table));
            foreach (var view in leaves.Survey.From(keys.Lower, int.MaxValue).Where(view => view.LastBatch > since))
            {
                Wrong ??= (WrongOnDisk(node, view.Start, view.End, keys.Upper) ?? WrongInMemory(node, view)) is { } wrong
                    ? $"a Merkle leaf of table {table} on n{node.Number} does not match its rows: {wrong}"
                    : null;
            }
        }
    }

    /// <summary>Checks the records from the start up to the end. During a commit, they may differ from memory.</summary>
    private string? WrongOnDisk(SimulatedNode node, byte[] start, byte[] end, byte[] tableEnd)
    {
        var store = node.Store!;
        using var records = store.Scan(StorageArea.Trees, start, tableEnd, reverse: false);
        for (var isAtRecord = records.MoveNext(); isAtRecord && records.Key.SequenceCompareTo(end) < 0;)
        {
            var (lower, leaf) = (records.Key.ToArray(), LeafRecord.Read(records.Value));
            isAtRecord = records.MoveNext();
            if (leaf.HasHash && Wrongness(node, leaf, SumOf(store, lower, isAtRecord ? records.Key : tableEnd)) is { } wrong)
            {
                return wrong;
            }
        }

        return null;
    }

    /// <summary>A hot leaf has its hash only in memory. During a commit that writes to it, its rows may be ahead of that.</summary>
    private string? WrongInMemory(SimulatedNode node, in LeafView view) =>
        view.Record.HasHash && view.LastBatch <= node.Node!.Leaves.CommittedBatch
            ? Wrongness(node, view.Record, SumOf(node.Store!, view.Start, view.End))
            : null;

    private string? Wrongness(SimulatedNode node, in LeafRecord leaf, in LeafSum rows)
    {
        if ((leaf.State == LeafState.Clean && (rows.Hash, rows.Count) != (leaf.Sum.Hash, leaf.Sum.Count))
            || rows.OldestPurgeable < leaf.Sum.OldestPurgeable)
        {
            return $"it has {leaf}, and they have {rows}";
        }

        var first = _seen.TryAdd(leaf.Sum.Hash, (rows.Hash, node.Number)) ? default : _seen[leaf.Sum.Hash];
        return first.Node == 0 || first.Rows == rows.Hash ? null : $"n{first.Node} had the same hash for other rows";
    }

    private static LeafSum SumOf(IStorageReader store, byte[] start, ReadOnlySpan<byte> end)
    {
        var sum = LeafSum.Empty;
        using var rows = store.Scan(StorageArea.Data, start, end, reverse: false);
        while (rows.MoveNext())
        {
            sum = sum.Plus(LeafSum.Of(rows.Key, rows.Value, now: default));
        }

        return sum;
    }
}
