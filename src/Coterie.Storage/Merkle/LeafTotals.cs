using Coterie.Model.Rows;

namespace Coterie.Storage.Merkle;

/// <summary>Running totals of a table's Merkle leaves, so that metrics need not walk them. The owner holds a lock.</summary>
internal sealed class LeafTotals
{
    private int _cleanByEncoding;
    private int _cleanByMeaning;
    private long _tombstones;

    public int Leaves { get; private set; }

    public long Entries { get; private set; }

    /// <param name="form">If not null, clean leaves with a hash of another form are counted too.</param>
    public TableLeaves Describe(DigestForm? form) => new(
        Leaves,
        Dirty: Leaves - _cleanByEncoding - _cleanByMeaning,
        Entries,
        _tombstones,
        OtherForm: form is null ? 0 : form == DigestForm.Meaning ? _cleanByEncoding : _cleanByMeaning);

    public void Add(Leaf leaf) => Count(leaf, 1);

    public void Remove(Leaf leaf) => Count(leaf, -1);

    private void Count(Leaf leaf, int sign)
    {
        Leaves += sign;
        Entries += sign * leaf.Count;
        _tombstones += sign * leaf.Tombstones;
        _cleanByEncoding += leaf is { IsClean: true, Form: DigestForm.Encoding } ? sign : 0;
        _cleanByMeaning += leaf is { IsClean: true, Form: DigestForm.Meaning } ? sign : 0;
    }
}
