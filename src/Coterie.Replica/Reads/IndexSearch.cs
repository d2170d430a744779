using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Wire;
using Coterie.Replica.Reads.Isolation;
using Coterie.Replica.Tables;
using Coterie.Storage;

namespace Coterie.Replica.Reads;

/// <summary>Searches an index for the rows that may pass a filter, and returns their data keys without the table id, in order.</summary>
internal sealed class IndexSearch(ReadSource source)
{
    /// <summary>The most candidates beyond the wanted number that are taken to complete a partition.</summary>
    public const int ExtraRowsMax = 4_096;

    /// <summary>The most index matches for a filter on several values, since these must all be read and sorted. With more, a full scan is faster.</summary>
    private const int UnorderedMax = 16_384;

    /// <summary>Sorts after every row key.</summary>
    private static readonly byte[] AfterAll = [.. Enumerable.Repeat(byte.MaxValue, 32)];

    private readonly PooledBuffer _lower = new();
    private readonly PooledBuffer _upper = new();
    private readonly PooledBuffer _from = new();
    private readonly PooledBuffer _to = new();

    /// <param name="wanted">The search ends with the partition that brings it to this many rows.</param>
    /// <param name="isAll">True if there are no more matches in the command's range.</param>
    /// <returns>The keys; null if there are so many that the index does not help.</returns>
    public List<byte[]>? TryFind(in ReadCommandReader command, IndexedColumn index, RowFilter test, int wanted, out bool isAll)
    {
        WriteBounds(command);
        var places = new List<byte[]>();
        isAll = true;
        if (test.IsOfOneValue)
        {
            index.WriteValue(test.Key.Span, test.Ranges[0].Lower!.Value.Span, _lower);
            var value = _lower.Length;
            _upper.Truncate(0);
            _upper.Write(_lower.Span);
            _lower.Write(_from.Span);
            _upper.Write(_to.Span);
            using var cursor = source.Store.Scan(StorageArea.Indexes, _lower.Span, _upper.Span, reverse: false);
            while (cursor.MoveNext())
            {
                if (EndsBefore(cursor.Key[value..], places, places.Count, wanted))
                {
                    isAll = false;
                    break;
                }

                places.Add(cursor.Key[value..].ToArray());
            }

            return places;
        }

        foreach (var range in test.Ranges)
        {
            if (!TryAdd(index, test, range, places))
            {
                return null;
            }
        }

        places.Sort(ByteOrder.Instance);
        places = [.. places.Where((place, i) => i == 0 || !place.AsSpan().SequenceEqual(places[i - 1]))];
        var count = 0;
        while (count < places.Count && !EndsBefore(places[count], places, count, wanted))
        {
            count++;
        }

        isAll = count == places.Count;
        return places[..count];
    }

    /// <summary>A place begins with its token. A reply that ended inside a partition could show part of a batch.</summary>
    private static bool EndsBefore(ReadOnlySpan<byte> next, List<byte[]> places, int count, int wanted) =>
        count == wanted + ExtraRowsMax || (count >= wanted && !next.StartsWith(places[count - 1].AsSpan(0, sizeof(long))));

    private bool TryAdd(IndexedColumn index, RowFilter test, in ValueRange range, List<byte[]> places)
    {
        if (range.Lower is { } lower)
        {
            index.WriteValue(test.Key.Span, lower.Span, _lower);
        }
        else
        {
            _lower.Truncate(0);
            _lower.WriteUInt32(index.Id.Value);
        }

        if (range.Upper is { } upper)
        {
            // The bound sorts after all entries of the value, and of values that it is a prefix of.
            index.WriteValue(test.Key.Span, upper.Span, _upper);
            _upper.Write(AfterAll);
        }
        else
        {
            _upper.Truncate(0);
            _upper.WriteUInt32(checked(index.Id.Value + 1));
        }

        using var cursor = source.Store.Scan(StorageArea.Indexes, _lower.Span, _upper.Span, reverse: false);
        for (var looked = 0; cursor.MoveNext(); looked++)
        {
            if (looked == UnorderedMax || places.Count == UnorderedMax)
            {
                return false;
            }

            var place = cursor.Key[^BinaryPrimitives.ReadInt32BigEndian(cursor.Value)..];
            if (_from.Span.SequenceCompareTo(place) <= 0 && place.SequenceCompareTo(_to.Span) < 0)
            {
                places.Add(place.ToArray());
            }
        }

        return true;
    }

    /// <summary>Computes the command's inclusive lower and exclusive upper row key, without the table id.</summary>
    private void WriteBounds(in ReadCommandReader command)
    {
        _from.Truncate(0);
        if (command.HasResume)
        {
            DataKey.WritePartition(command.Table, command.ResumeToken, command.ResumePartitionKey, _from);
            _from.Write(command.ResumeEntryKey.IsEmpty ? [byte.MaxValue] : [.. command.ResumeEntryKey, 0x00]);
        }
        else
        {
            DataKey.WriteTokenStart(command.Table, new Token(command.Token.Value + 1), _from);
        }

        _to.Truncate(0);
        if (command.EndToken.Value == long.MaxValue)
        {
            _to.Write(AfterAll);
        }
        else
        {
            DataKey.WriteTokenStart(command.Table, new Token(command.EndToken.Value + 1), _to);
        }

        WithoutTable(_from);
        WithoutTable(_to);
    }

    private static void WithoutTable(PooledBuffer key)
    {
        var place = key.Span[IndexedColumn.IdBytes..].ToArray();
        key.Truncate(0);
        key.Write(place);
    }
}
