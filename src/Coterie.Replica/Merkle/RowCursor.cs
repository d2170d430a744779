using System.Buffers;
using Coterie.Model.Rows;
using Coterie.Storage;

namespace Coterie.Replica.Merkle;

/// <summary>The key of the row that a record belongs to, which begins the record's key.</summary>
internal delegate ReadOnlySpan<byte> RowKeyOf(ReadOnlySpan<byte> recordKey);

/// <summary>Makes rows of records: each row once, with its key and everything that its records hold. Key and row are valid until the next call.</summary>
/// <remarks>
/// Records of one row lie side by side. A record whose key is just the row's is all of the row, and is shown where it lies; others are joined, for which the
/// cursor below goes on to the first record that belongs to another row.
/// </remarks>
internal sealed class RowCursor(IStorageCursor records, RowKeyOf rowKeyOf) : IDisposable
{
    private readonly ArrayBufferWriter<byte> _key = new();
    private ArrayBufferWriter<byte> _row = new();
    private ArrayBufferWriter<byte> _merged = new();
    private bool _isJoined;

    /// <summary>What the records' cursor has said when it was moved beyond the row; null: it has not been.</summary>
    private bool? _hasNext;

    public ReadOnlySpan<byte> Key => _isJoined ? _key.WrittenSpan : records.Key;

    public ReadOnlySpan<byte> Row => _isJoined ? _row.WrittenSpan : records.Value;

    /// <summary>Moves to the next row (the first, at the first call). False at the end.</summary>
    /// <exception cref="StorageCorruptException">The bytes on disk are not what was written.</exception>
    /// <exception cref="Model.MalformedDataException">Records of one row are not decodable.</exception>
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
