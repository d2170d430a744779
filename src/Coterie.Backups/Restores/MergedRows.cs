using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Storage;

namespace Coterie.Backups.Restores;

/// <summary>Merges the rows of several replicas into one sequence: each key appears once, with its versions merged.</summary>
/// <param name="replicas">One cursor per replica. This object disposes them.</param>
internal sealed class MergedRows(IStorageCursor[] replicas) : IDisposable
{
    private readonly bool[] _isAtRow = new bool[replicas.Length];
    private readonly PooledBuffer _key = new();
    private PooledBuffer _value = new();
    private PooledBuffer _joined = new();
    private bool _hasBegun;

    public ReadOnlySpan<byte> Key => _key.Span;

    public ReadOnlySpan<byte> Value => _value.Span;

    /// <exception cref="UnreadablePartException">A replica's file is damaged; the message names it.</exception>
    public bool MoveNext()
    {
        var least = -1;
        for (var i = 0; i < replicas.Length; i++)
        {
            if (!_hasBegun || (_isAtRow[i] && replicas[i].Key.SequenceEqual(Key)))
            {
                _isAtRow[i] = replicas[i].MoveNext();
            }

            if (_isAtRow[i] && (least < 0 || replicas[i].Key.SequenceCompareTo(replicas[least].Key) < 0))
            {
                least = i;
            }
        }

        _hasBegun = true;
        if (least < 0)
        {
            return false;
        }

        Set(_key, replicas[least].Key);
        Set(_value, replicas[least].Value);
        for (var i = least + 1; i < replicas.Length; i++)
        {
            if (_isAtRow[i] && replicas[i].Key.SequenceEqual(Key) && !replicas[i].Value.SequenceEqual(Value))
            {
                _joined.Clear();
                RowMerge.Merge(Value, replicas[i].Value, _joined);
                (_value, _joined) = (_joined, _value);
            }
        }

        return true;
    }

    public void Dispose()
    {
        foreach (var replica in replicas)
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
