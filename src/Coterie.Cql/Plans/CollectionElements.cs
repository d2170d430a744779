using Coterie.Model.Rows;

namespace Coterie.Cql.Plans;

/// <summary>Iterates in key order over a collection's stored elements, merged with the statement's earlier writes. Because of the merge, <c>DELETE l[0],
/// l[0]</c> removes two elements, as in Cassandra.</summary>
/// <remarks>The iteration does not see elements that are written after it began.</remarks>
internal ref struct CollectionElements
{
    private readonly long _nowSeconds;
    private readonly ElementBuffer _written;
    private readonly int _writtenCount;
    private RowReader _read;
    private bool _hasRead;
    private int _at;

    /// <param name="row">The encoded row that was read; empty if there was none.</param>
    /// <param name="written">The statement's writes so far, sorted by key.</param>
    public CollectionElements(ColumnId column, ReadOnlySpan<byte> row, long nowSeconds, ElementBuffer written)
    {
        _nowSeconds = nowSeconds;
        _written = written;
        _writtenCount = written.Count;
        if (row.IsEmpty)
        {
            return;
        }

        _read = new RowReader(row);
        while (_read.MoveNext())
        {
            if (_read.Part == RowPart.Collection && _read.Column == column)
            {
                MoveToLive();
                return;
            }
        }
    }

    public ReadOnlySpan<byte> Key { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    public bool MoveNext()
    {
        while (_hasRead || _at < _writtenCount)
        {
            var order = !_hasRead ? 1 : _at == _writtenCount ? -1 : _read.ElementKey.SequenceCompareTo(_written.Key(_at));
            var isDeleted = order >= 0 && _written.IsDeletion(_at);
            Key = order < 0 ? _read.ElementKey : _written.Key(_at);
            Value = order < 0 ? _read.Cell.Value : _written.Value(_at);
            if (order <= 0)
            {
                MoveToLive();
            }

            _at += order >= 0 ? 1 : 0;
            if (!isDeleted)
            {
                return true;
            }
        }

        return false;
    }

    private void MoveToLive()
    {
        do
        {
            _hasRead = _read.MoveNext() && _read.Part == RowPart.Element;
        }
        while (_hasRead && !_read.Cell.IsLive(_nowSeconds));
    }
}
