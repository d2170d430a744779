using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>Replaces a Merkle tree leaf with the leaves that a read of its rows produced. They are clean only if the leaf was not written to since the read.
/// The leaf is split either way, since leaf boundaries do not depend on the values written.</summary>
internal sealed class LeafRewrite : OptimisticWrite
{
    private readonly MerkleLeaves _leaves;
    private readonly LeafView _view;
    private readonly LeafReading _reading;
    private readonly bool _readAll;

    /// <param name="readAll">True if the leaf's last write was visible to the read.</param>
    public LeafRewrite(MerkleLeaves leaves, in LeafView view, LeafReading reading, bool readAll)
        : base(leaves, new LeafBasis([(view.Leaf, view.LastBatch)]))
    {
        _leaves = leaves;
        _view = view;
        _reading = reading;
        _readAll = readAll;
    }

    public override int Bytes => 128 * _reading.Contents.Count;

    protected override void AppendUnchanged(StorageBatch batch) => Append(batch, _readAll);

    protected override void AppendChanged(StorageBatch batch) => Append(batch, clean: false);

    private void Append(StorageBatch batch, bool clean)
    {
        if (!_leaves.IsCurrent(_view.Leaf))
        {
            // The leaf has been replaced meanwhile, so these records would be orphans.
            return;
        }

        if (!clean && _reading.Contents.Count == 1 && _reading.ResumeAt is null)
        {
            return;
        }

        var leaves = new List<Leaf>(_reading.Contents.Count + 1);
        foreach (var content in _reading.Contents)
        {
            // An empty leaf merges into its predecessor, except for a table's first leaf, which has none.
            if (clean && content.Count == 0 && content.Start.Length > sizeof(uint))
            {
                batch.Delete(StorageArea.Trees, content.Start);
                continue;
            }

            leaves.Add(clean
                ? Leaf.Clean(content.Start, _reading.Form, content.Hash, content.Count, content.OldestPurgeable, content.Tombstones)
                : Leaf.Dirty(content.Start, Math.Min(_view.Leaf.OldestPurgeable, content.OldestPurgeable)));
        }

        if (_reading.ResumeAt is { } rest)
        {
            // The unread rows become a dirty leaf with an estimated row count. A leaf whose count is too large is split even while it is being written.
            leaves.Add(Leaf.Dirty(rest, _view.Leaf.OldestPurgeable, _view.Count + _view.WritesSince - _reading.RowsRead));
        }

        foreach (var leaf in leaves)
        {
            leaf.PutRecord(batch);
        }

        _leaves.Replace(_view.Leaf, leaves);
    }
}
