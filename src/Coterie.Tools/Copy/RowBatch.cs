using Coterie.Model.Ids;

namespace Coterie.Tools.Copy;

/// <summary>Rows that are sent in one request, which is much cheaper for the cluster and the client than one request per row. The rows share a timestamp, so a
/// later value for a cell could not override an earlier one. Therefore no two rows may have the same key, and the rows of a partition, which are consecutive,
/// must have the same static values.</summary>
/// <param name="isOfOnePartition">True to accept only rows of a single partition.</param>
internal sealed class RowBatch(int countMax, bool isOfOnePartition)
{
    /// <summary>The most bytes of values in a batch. It stays well below 50 KiB, at which Cassandra rejects a batch.</summary>
    private const int ValueBytesMax = 32 * 1024;

    private readonly List<OutgoingRow> _rows = new(countMax);
    private readonly HashSet<long> _keys = new(countMax);
    private int _valueBytes;

    public IReadOnlyList<OutgoingRow> Rows => _rows;

    /// <summary>The size of the rows, including their original CSV text.</summary>
    public int Bytes { get; private set; }

    /// <summary>The token of the first row's partition.</summary>
    public Token Token => _rows[0].Place.Token;

    public bool IsFull => _rows.Count >= countMax || _valueBytes >= ValueBytesMax;

    /// <summary>Returns false if the row must go into another batch.</summary>
    public bool TryAdd(OutgoingRow row)
    {
        if (_rows.Count > 0 && (IsFull || _valueBytes + row.Values.Length > ValueBytesMax || _keys.Contains(row.Place.KeyHash) || !Suits(row.Place, _rows[^1].Place)))
        {
            return false;
        }

        _rows.Add(row);
        _keys.Add(row.Place.KeyHash);
        _valueBytes += row.Values.Length;
        Bytes += row.Bytes;
        return true;
    }

    private bool Suits(RowPlace place, RowPlace last) => place.Token == last.Token ? place.StaticHash == last.StaticHash : !isOfOnePartition;
}
