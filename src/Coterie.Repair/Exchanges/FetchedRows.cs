using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Rows fetched from one replica for the other. Only their keys are checked here; the receiver checks the rest.</summary>
/// <param name="Entries">An <see cref="EntryList"/>.</param>
/// <param name="Rows">The number of rows in the entry list.</param>
/// <param name="Keys">How many of the requested keys the reply covers, including those whose rows are gone.</param>
/// <param name="Next">For a scan, the key at which the next page starts; null on the last page.</param>
internal readonly record struct FetchedRows(ReadOnlyMemory<byte> Entries, int Rows, int Keys, byte[]? Next)
{
    /// <exception cref="MalformedDataException">The reply does not match a request for these keys.</exception>
    public static FetchedRows OfKeys(byte[] body, List<byte[]> keys)
    {
        var reader = new ByteReader(body);
        var done = reader.ReadVariable();
        if (done == 0 || done > (uint)keys.Count)
        {
            throw new MalformedDataException($"{done} rows of {keys.Count} asked for");
        }

        var entries = body.AsMemory(reader.Position);
        var rows = 0;
        var key = 0;
        while (EntryList.TryRead(ref reader, out var found, out _))
        {
            // The rows must be in the requested order; some may be absent.
            while (key < (int)done && !found.SequenceEqual(keys[key]))
            {
                key++;
            }

            if (key == (int)done)
            {
                throw new MalformedDataException("a row that was not asked for");
            }

            key++;
            rows++;
        }

        return new FetchedRows(entries, rows, (int)done, null);
    }

    /// <exception cref="MalformedDataException">The reply does not match a scan from the start of this range.</exception>
    public static FetchedRows OfPage(byte[] body, KeyRange range)
    {
        var reader = new ByteReader(body);
        var at = reader.ReadBlock(Limits.DataKeyBytesMax, "key to go on at");
        var said = reader.ReadInt64();
        var entries = body.AsMemory(reader.Position);
        var rows = 0;
        scoped ReadOnlySpan<byte> last = [];
        while (EntryList.TryRead(ref reader, out var key, out _))
        {
            if (!range.Contains(key) || (rows > 0 && key.SequenceCompareTo(last) <= 0))
            {
                throw new MalformedDataException("rows out of order, or outside of the range asked for");
            }

            last = key;
            rows++;
        }

        if (said != rows || (!at.IsEmpty && (rows == 0 || at.SequenceCompareTo(last) <= 0 || at.SequenceCompareTo(range.Upper) >= 0)))
        {
            throw new MalformedDataException("a page of rows that does not go on");
        }

        byte[]? next = at.IsEmpty ? null : at.ToArray();
        return new FetchedRows(entries, rows, rows, next);
    }
}
