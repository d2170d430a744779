using Coterie.Model.Threading;

namespace Coterie.Model.Pooling;

/// <summary>
/// Arrays for values of megabytes. Fresh memory is dear where it is touched first (a copy into it took up to a hundred times what it took the second time), so some are kept for the next value; whoever sees
/// that the process rests lets go of them.
/// </summary>
internal sealed class LargeArrays(long keptBytesMax)
{
    private readonly TrackedLock _gate = new();
    private readonly List<byte[]> _kept = [];
    private long _keptBytes;

    /// <summary>Leaves all that are kept to the collector.</summary>
    public void Forget()
    {
        using (_gate.Enter())
        {
            _kept.Clear();
            _keptBytes = 0;
        }
    }

    /// <summary>The smallest that is long enough, unless it is more than twice as long.</summary>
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
