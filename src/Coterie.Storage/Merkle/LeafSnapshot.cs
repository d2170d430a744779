namespace Coterie.Storage.Merkle;

/// <summary>
/// A snapshot of the store from which some Merkle leaves are read anew, and the writes to those leaves since. It passes through the
/// writer's queue and is opened between two batches, so each write is either in it or among the later ones. Only one may be open.
/// </summary>
public sealed class LeafSnapshot(MerkleLeaves leaves, IStorageEngine engine, IReadOnlyList<Leaf> chosen)
    : LeafRecordsWrite(leaves, records: 0), IDisposable
{
    /// <summary>The memory that a later write takes besides its key.</summary>
    private const int BytesPerWrite = 96;

    private readonly Dictionary<Leaf, List<(byte[] Key, LeafSum Operand)>> _later = [];
    private long _bytes;

    /// <summary>The store's state; null unless the write has completed as durable.</summary>
    public IEngineSnapshot? Store { get; private set; }

    /// <summary>The chosen leaves in that state, without those that were replaced before.</summary>
    public IReadOnlyList<LeafView> Views { get; private set; } = [];

    /// <summary>Closes the snapshot. Chosen leaves that still have no hash are queued to be read again.</summary>
    public void Dispose()
    {
        Leaves.EndReading(chosen);
        Store?.Dispose();
    }

    internal override void OnDurable()
    {
        Store = engine.OpenSnapshot();
        Views = Leaves.BeginReading(this, chosen);
        foreach (var view in Views)
        {
            _later[view.Leaf] = [];
        }
    }

    /// <summary>All writes to the leaf since the snapshot; null if some are not known, or the leaf was not chosen.</summary>
    internal List<(byte[] Key, LeafSum Operand)>? WritesTo(Leaf leaf) => _later.GetValueOrDefault(leaf);

    internal void Note(Leaf leaf, ReadOnlySpan<byte> key, in LeafSum operand, int bytesMax)
    {
        if (WritesTo(leaf) is not { } writes)
        {
            return;
        }

        _bytes += key.Length + BytesPerWrite;
        writes.Add((key.ToArray(), operand));
        if (_bytes > bytesMax)
        {
            Abandon(leaf);
        }
    }

    /// <summary>Records that the leaf's entries have changed in a way that cannot be added to their hash.</summary>
    internal void Abandon(Leaf leaf) => _later.Remove(leaf);
}
