namespace Coterie.Storage.Memory;

/// <summary>Iterates over one version of a map between two bounds. Later commits create new versions and do not affect it.</summary>
internal sealed class MemoryCursor : IStorageCursor
{
    // The traversal stack: tree nodes still to be visited, with the next one on top.
    private readonly Stack<MemoryMap> _path = new();
    private readonly MemoryMap? _map;
    private byte[] _lower;
    private byte[] _upper;
    private readonly bool _reverse;
    private MemoryMap? _current;

    public MemoryCursor(MemoryMap? map, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse)
    {
        _lower = lower.ToArray();
        _upper = upper.ToArray();
        _reverse = reverse;
        _map = map;
        Descend(map);
    }

    public ReadOnlySpan<byte> Key => Current.Key;

    public ReadOnlySpan<byte> Value => Current.Value;

    private MemoryMap Current => _current ?? throw new InvalidOperationException("The cursor is not at an entry.");

    public bool MoveNext()
    {
        if (!_path.TryPop(out _current))
        {
            return false;
        }

        Descend(_reverse ? _current.Left : _current.Right);
        return true;
    }

    public void SkipTo(ReadOnlySpan<byte> key)
    {
        (_lower, _upper) = _reverse ? (_lower, key.ToArray()) : (key.ToArray(), _upper);
        _path.Clear();
        Descend(_map);
    }

    public void Dispose()
    {
        _path.Clear();
        _current = null;
    }

    private void Descend(MemoryMap? map)
    {
        while (map is not null)
        {
            var belowRange = map.Key.AsSpan().SequenceCompareTo(_lower) < 0;
            var aboveRange = map.Key.AsSpan().SequenceCompareTo(_upper) >= 0;
            if (belowRange || aboveRange)
            {
                map = belowRange ? map.Right : map.Left;
                continue;
            }

            _path.Push(map);
            map = _reverse ? map.Right : map.Left;
        }
    }
}
