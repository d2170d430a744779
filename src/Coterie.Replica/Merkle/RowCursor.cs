using System.Buffers;
using Coterie.Model.Rows;
using Coterie.Storage;

namespace Coterie.Replica.Merkle;

/// <summary>Returns the key of the row that a record belongs to, which is a prefix of the record's key.</summary>
internal delegate ReadOnlySpan<byte> RowKeyOf(ReadOnlySpan<byte> recordKey);

/// <summary>A cursor that merges stored records into whole rows. Key and row are valid until the next call.</summary>
/// <remarks>
/// A row's records are adjacent. A record with exactly the row's key is the whole row, and is returned without copying. Others are merged,
/// which moves the underlying cursor to the next row's first record.
/// </remarks>
internal sealed class RowCursor(IStorageCursor records, RowKeyOf rowKeyOf) : IDisposable
{
    private readonly ArrayBufferWriter<byte> _key = new();
    private ArrayBufferWriter<byte> _row = new();
    private ArrayBufferWriter<byte> _merged = new();
    private bool _isJoined;

    /// <summary>The result of moving the underlying cursor past the current row; null if it has not been moved.</summary>
    private bool? _hasNext;

    public ReadOnlySpan<byte> Key => _isJoined ? _key.WrittenSpan : records.Key;

    public ReadOnlySpan<byte> Row => _isJoined ? _row.WrittenSpan : records.Value;

    /// <summary>Moves to the next row (the first, at the first call). False at the end.</summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    /// <exception cref="Model.MalformedDataException">A row's records cannot be decoded.</exception>
    public bool MoveNext()
    {
        if (!(_hasNext ?? records.MoveNext()))
        {
            return false;
        }

        _hasNext = null;
        var key = rowKeyOf(records.Key);
        _isJoined = key.Length < records.Key.Length;
        if (_isJoined)
        {
            Join(key);
        }

        return true;
    }

    public void Dispose() => records.Dispose();

    private void Join(ReadOnlySpan<byte> key)
    {
        _key.ResetWrittenCount();
        _key.Write(key);
        _row.ResetWrittenCount();
        _row.Write(records.Value);
        while ((_hasNext = records.MoveNext()) == true && rowKeyOf(records.Key).SequenceEqual(_key.WrittenSpan))
        {
            _merged.ResetWrittenCount();
            RowMerge.Merge(_row.WrittenSpan, records.Value, _merged);
            (_row, _merged) = (_merged, _row);
        }
    }
}
