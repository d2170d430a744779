using Coterie.Model.Ids;

namespace Coterie.Tools.Copy;

/// <summary>
/// Rows that go to the cluster in one message, which takes it and the client much less than a message for each. They have one timestamp together, and of two values of one cell the later must stand: so no two
/// have one key, and those of a partition, which come one after the other, the same static values.
/// </summary>
/// <param name="isOfOnePartition">Others do not come in.</param>
internal sealed class RowBatch(int countMax, bool isOfOnePartition)
{
    /// <summary>Cassandra refuses batches from 50 KiB on.</summary>
    private const int ValueBytesMax = 32 * 1024;

    private readonly List<OutgoingRow> _rows = new(countMax);
    private readonly HashSet<long> _keys = new(countMax);
    private int _valueBytes;

    public IReadOnlyList<OutgoingRow> Rows => _rows;

    /// <summary>Of the rows, with what they were made of.</summary>
    public int Bytes { get; private set; }

    /// <summary>Of the first row's partition.</summary>
    public Token Token => _rows[0].Place.Token;

    public bool IsFull => _rows.Count >= countMax || _valueBytes >= ValueBytesMax;

    /// <summary>False: it must go in another one.</summary>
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
