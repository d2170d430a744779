using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Backups.Restores;

/// <summary>A cursor over one node's rows of a table in the given token ranges, in key order.</summary>
/// <param name="moved">Called for each entry.</param>
internal sealed class StoredRows(IClosedStore store, StorageId table, PartRanges source, Action moved) : IStorageCursor
{
    private readonly IEnumerator<(Token After, Token End)> _ranges = source.Ranges.GetEnumerator();
    private IStorageCursor? _current;

    public ReadOnlySpan<byte> Key => _current!.Key;

    public ReadOnlySpan<byte> Value => _current!.Value;

    /// <exception cref="UnreadablePartException">A file is damaged or absent.</exception>
    public bool MoveNext()
    {
        moved();
        try
        {
            return Move();
        }
        catch (Exception exception) when (exception is StorageCorruptException or StorageFailedException)
        {
            throw new UnreadablePartException(source.Part, exception.Message);
        }
    }

    public void SkipTo(ReadOnlySpan<byte> key) => throw new NotSupportedException();

    public void Dispose()
    {
        _current?.Dispose();
        _ranges.Dispose();
    }

    private bool Move()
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
}
