using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Restores;

/// <summary>A cursor over one node's rows of a table in the given token ranges, in key order.</summary>
/// <param name="ranges">The token ranges, in ascending order.</param>
internal sealed class StoredRows(ClosedStore store, StorageId table, IEnumerable<(Token After, Token End)> ranges) : IStorageCursor
{
    private readonly IEnumerator<(Token After, Token End)> _ranges = ranges.GetEnumerator();
    private IStorageCursor? _current;

    public ReadOnlySpan<byte> Key => _current!.Key;

    public ReadOnlySpan<byte> Value => _current!.Value;

    public bool MoveNext()
    {
        while (_current is null || !_current.MoveNext())
        {
            _current?.Dispose();
            _current = null;
            if (!_ranges.MoveNext())
            {
                return false;
            }

            var keys = KeyRange.OfTokens(table, _ranges.Current.After, _ranges.Current.End);
            _current = store.Scan(keys.Lower, keys.Upper);
        }

        return true;
    }

    public void SkipTo(ReadOnlySpan<byte> key) => throw new NotSupportedException();

    public void Dispose()
    {
        _current?.Dispose();
        _ranges.Dispose();
    }
}
