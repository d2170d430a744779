using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Storage;

namespace Coterie.Host.Backups;

/// <summary>Merges the rows of several replicas into one sequence: each key appears once, with its versions merged.</summary>
internal sealed class MergedRows : IDisposable
{
    private readonly IReadOnlyList<IStorageCursor> _replicas;
    private readonly bool[] _isAtRow;
    private readonly PooledBuffer _key = new();
    private PooledBuffer _value = new();
    private PooledBuffer _joined = new();
    private bool _hasBegun;

    /// <param name="replicas">One cursor per replica. This object disposes them.</param>
    public MergedRows(IReadOnlyList<IStorageCursor> replicas)
    {
        _replicas = replicas;
        _isAtRow = new bool[replicas.Count];
    }

    public ReadOnlySpan<byte> Key => _key.Span;

    public ReadOnlySpan<byte> Value => _value.Span;

    /// <exception cref="StorageCorruptException">A replica's file is damaged; the message names it.</exception>
    public bool MoveNext()
    {
        var least = -1;
        for (var i = 0; i < _replicas.Count; i++)
        {
            if (!_hasBegun || (_isAtRow[i] && _replicas[i].Key.SequenceEqual(Key)))
            {
                _isAtRow[i] = _replicas[i].MoveNext();
            }

            if (_isAtRow[i] && (least < 0 || _replicas[i].Key.SequenceCompareTo(_replicas[least].Key) < 0))
            {
                least = i;
            }
        }

        _hasBegun = true;
        if (least < 0)
        {
            return false;
        }

        Set(_key, _replicas[least].Key);
        Set(_value, _replicas[least].Value);
        for (var i = least + 1; i < _replicas.Count; i++)
        {
            if (_isAtRow[i] && _replicas[i].Key.SequenceEqual(Key) && !_replicas[i].Value.SequenceEqual(Value))
            {
                _joined.Clear();
                RowMerge.Merge(Value, _replicas[i].Value, _joined);
                (_value, _joined) = (_joined, _value);
            }
        }

        return true;
    }

    public void Dispose()
    {
        foreach (var replica in _replicas)
        {
            replica.Dispose();
        }
    }

    private static void Set(PooledBuffer buffer, ReadOnlySpan<byte> bytes)
    {
        buffer.Clear();
        buffer.Write(bytes);
    }
}
