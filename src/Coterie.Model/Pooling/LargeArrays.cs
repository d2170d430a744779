using Coterie.Model.Threading;

namespace Coterie.Model.Pooling;

/// <summary>A pool of multi-megabyte arrays. Writing to freshly allocated memory took up to 100 times as long as writing to reused memory, so some arrays are
/// kept for reuse. They are released when the process is idle.</summary>
internal sealed class LargeArrays(long keptBytesMax)
{
    private readonly TrackedLock _gate = new();
    private readonly List<byte[]> _kept = [];
    private long _keptBytes;

    /// <summary>Releases all pooled arrays to the GC.</summary>
    public void Clear()
    {
        using (_gate.Enter())
        {
            _kept.Clear();
            _keptBytes = 0;
        }
    }

    /// <summary>Returns the smallest pooled array that fits and is at most twice the length, or else a new one.</summary>
    public byte[] Rent(int length)
    {
        using (_gate.Enter())
        {
            var best = -1;
            for (var i = 0; i < _kept.Count; i++)
            {
                if (_kept[i].Length >= length && _kept[i].Length / 2 <= length && (best < 0 || _kept[i].Length < _kept[best].Length))
                {
                    best = i;
                }
            }

            if (best >= 0)
            {
                var array = _kept[best];
                _kept[best] = _kept[^1];
                _kept.RemoveAt(_kept.Count - 1);
                _keptBytes -= array.Length;
                return array;
            }
        }

        return GC.AllocateUninitializedArray<byte>(length);
    }

    public void Return(byte[] array)
    {
        using (_gate.Enter())
        {
            if (_keptBytes + array.Length <= keptBytesMax)
            {
                _kept.Add(array);
                _keptBytes += array.Length;
            }
        }
    }
}
