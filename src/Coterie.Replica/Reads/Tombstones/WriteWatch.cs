using Coterie.Model.Keys;

namespace Coterie.Replica.Reads.Tombstones;

/// <summary>
/// Records writes to a partition during a read, so that the read caches nothing stale. Guarded by the lock of <see cref="TombstoneCache"/>.
/// </summary>
/// <param name="prefix">The partition's data key prefix.</param>
/// <param name="isQuiet">True if no write to the partition was in progress when the read began.</param>
/// <param name="deadRanges">The ranges of dead rows that were cached at that time.</param>
internal sealed class WriteWatch(byte[] prefix, UInt128 place, bool isQuiet, DeadRange[] deadRanges)
{
    private const int KeysMax = 1_024;

    private readonly List<byte[]> _keys = [];
    private bool _mayNote = isQuiet;

    public byte[] Prefix { get; } = prefix;

    public UInt128 Place { get; } = place;

    /// <summary>The cached ranges of dead rows that have not been written to since the read began.</summary>
    public DeadRange[] DeadRanges { get; private set; } = deadRanges;

    public bool MayNoteRanges => _mayNote && !_keys.Exists(static key => IsOfRanges(key));

    public static bool IsOfRanges(ReadOnlySpan<byte> entryKey) => entryKey[0] == (byte)EntryKind.RangeTombstone;

    public bool MayNote(DeadRange deadRange) => _mayNote && !_keys.Exists(key => deadRange.IsChangedBy(key));

    public void Written(ReadOnlySpan<byte> entryKey)
    {
        DeadRanges = TombstoneCache.Without(DeadRanges, entryKey);
        if (_mayNote && _keys.Count < KeysMax)
        {
            _keys.Add(entryKey.ToArray());
        }
        else
        {
            _mayNote = false;
        }
    }

    /// <summary>Invalidates everything, because a whole key range was deleted.</summary>
    public void Invalidate()
    {
        _mayNote = false;
        DeadRanges = [];
    }
}
