namespace Coterie.Storage.Merkle;

/// <summary>
/// Remembers the hashes of some of the latest merge operands. Merging one of them again changes no row, so it need not be added to its
/// leaf. Otherwise each read repair that races with its write would give one replica another sum. The owner holds a lock.
/// </summary>
internal sealed class MergedOperands
{
    private const int Slots = 16 * 1024;

    /// <summary>Each hash is stored with the generation added, and is recognized in that generation and the next.</summary>
    private readonly UInt128[] _slots = new UInt128[Slots];
    private ulong _generation = 2;

    /// <summary>Returns false if the operand is known to have been merged already.</summary>
    public bool TryAdd(UInt128 hash)
    {
        ref var slot = ref _slots[(int)((ulong)(hash >> 64) % Slots)];
        var isNew = hash + _generation - slot > 1;
        slot = hash + _generation;
        return isNew;
    }

    /// <summary>Forgets all operands, because the store may no longer have some of them.</summary>
    public void Clear() => _generation += 2;

    /// <summary>Forgets the operands from before the previous call, so that a row lost through a fault is summed when it returns.</summary>
    public void Age() => _generation++;
}
