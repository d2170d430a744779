using System.Numerics;

namespace Coterie.Storage.Merkle;

/// <summary>Remembers written keys for one to two time windows. Such writes may still be on their way to other replicas, so a difference in these keys is
/// checked again before it is repaired. The owner holds a lock.</summary>
/// <remarks>Every write is recorded here, so keys are stored as one bit per hash: a bit costs one memory access, whereas a set costs several and must grow. At
/// most one key in eight is a false positive; in a window with too many writes, every key counts as recent. A false positive only delays the key's repair until
/// the window has passed.</remarks>
internal sealed class RecentWrites
{
    private const int BitsPerKey = 8;

    private readonly TimeProvider _time;
    private readonly TimeSpan _window;
    private readonly int _max;
    private Period _current;
    private Period _previous;
    private long _turned;

    /// <param name="max">The number of keys that one time window is sized for.</param>
    public RecentWrites(TimeProvider time, TimeSpan window, int max)
    {
        _time = time;
        _window = window;
        _max = max;
        _turned = time.GetTimestamp();
        var words = (int)Math.Max(1, BitOperations.RoundUpToPowerOf2((uint)max * BitsPerKey) / 64);
        _current = new Period(words);
        _previous = new Period(words);
    }

    public void Add(ulong keyHash) => _current.Add(keyHash);

    public bool Contains(ulong keyHash) => _current.Contains(keyHash, _max) || _previous.Contains(keyHash, _max);

    /// <summary>Starts a new time window if one is due, and returns true if so. Call it regularly, or old writes keep counting as recent.</summary>
    public bool TryRotate()
    {
        var elapsed = _time.GetElapsedTime(_turned);
        if (elapsed < _window)
        {
            return false;
        }

        (_current, _previous) = (_previous, _current);
        _current.Clear();
        if (elapsed >= 2 * _window)
        {
            _previous.Clear();
        }

        _turned = _time.GetTimestamp();
        return true;
    }

    private sealed class Period(int words)
    {
        private readonly ulong[] _bits = new ulong[words];
        private int _set;

        public void Add(ulong keyHash)
        {
            ref var word = ref _bits[Word(keyHash)];
            var bit = Bit(keyHash);
            _set += (word & bit) == 0 ? 1 : 0;
            word |= bit;
        }

        public bool Contains(ulong keyHash, int max) => _set > max || (_bits[Word(keyHash)] & Bit(keyHash)) != 0;

        public void Clear()
        {
            if (_set > 0)
            {
                Array.Clear(_bits);
                _set = 0;
            }
        }

        // Uses higher bits of the hash, because the lowest bits decide which keys start a leaf.
        private int Word(ulong keyHash) => (int)((keyHash >> 32) & (ulong)(_bits.Length - 1));

        private static ulong Bit(ulong keyHash) => 1UL << (int)((keyHash >> 16) & 63);
    }
}
