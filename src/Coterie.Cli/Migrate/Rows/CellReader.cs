using System.Buffers.Binary;
using Coterie.Model;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>Builds a cell from a value and its <c>writetime</c> and <c>ttl</c>. For a multi-cell column, both are lists with an entry per element.</summary>
internal static class CellReader
{
    /// <exception cref="MalformedDataException">The numbers of elements and of write times differ.</exception>
    public static StoredCell? Read(ValueColumn column, ReadOnlyMemory<byte>? value, ReadOnlyMemory<byte>? time, ReadOnlyMemory<byte>? timeToLive)
    {
        if (value is not { } bytes)
        {
            return null;
        }

        if (column.Kind == CellKind.Single)
        {
            return new StoredCell(bytes, new Stamp(Number(time), (int)(Number(timeToLive) ?? 0)));
        }

        var stamps = Stamps(time, timeToLive);
        return new StoredCell(bytes, Greatest(stamps), column.Kind == CellKind.Elements ? Elements(bytes, stamps, column.IsMap) : null, column.Kind == CellKind.Whole);
    }

    /// <summary>Serializes the given elements as one collection value.</summary>
    public static ReadOnlyMemory<byte> Join(IReadOnlyCollection<ReadOnlyMemory<byte>> entries)
    {
        var joined = new byte[sizeof(int) + entries.Sum(static entry => entry.Length)];
        BinaryPrimitives.WriteInt32BigEndian(joined, entries.Count);
        var at = sizeof(int);
        foreach (var entry in entries)
        {
            entry.CopyTo(joined.AsMemory(at));
            at += entry.Length;
        }

        return joined;
    }

    /// <summary>Returns the highest write time and the longest TTL. A TTL of 0 (never expires) counts as the longest.</summary>
    private static Stamp Greatest(List<Stamp> stamps) => stamps.Count == 0
        ? default
        : new Stamp(stamps.Max(static stamp => stamp.Time), stamps.Any(static stamp => stamp.TimeToLive == 0) ? 0 : stamps.Max(static stamp => stamp.TimeToLive));

    private static List<StoredElement> Elements(ReadOnlyMemory<byte> value, List<Stamp> stamps, bool isMap)
    {
        var count = (int)(Number(value[..sizeof(int)]) ?? 0);
        if (count != stamps.Count)
        {
            throw new MalformedDataException($"A collection of {count} elements has {stamps.Count} write times");
        }

        var elements = new List<StoredElement>(count);
        var rest = value[sizeof(int)..];
        foreach (var stamp in stamps)
        {
            var key = Sized(rest);
            var entry = isMap ? rest[..(key.Length + Sized(rest[key.Length..]).Length)] : key;
            elements.Add(new StoredElement(key, entry, stamp));
            rest = rest[entry.Length..];
        }

        return elements;
    }

    /// <summary>Returns the leading length-prefixed value, including its prefix.</summary>
    private static ReadOnlyMemory<byte> Sized(ReadOnlyMemory<byte> bytes) => bytes[..(sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(bytes.Span))];

    /// <summary>Pairs write times with TTLs. Null fields of a user-defined type have no write time and are left out.</summary>
    private static List<Stamp> Stamps(ReadOnlyMemory<byte>? times, ReadOnlyMemory<byte>? timesToLive)
    {
        var (allTimes, allLives) = (Numbers(times), Numbers(timesToLive));
        return [.. allTimes.Select((time, place) => new Stamp(time, (int)(place < allLives.Count ? allLives[place] ?? 0 : 0))).Where(static stamp => stamp.Time is not null)];
    }

    private static List<long?> Numbers(ReadOnlyMemory<byte>? list)
    {
        var numbers = new List<long?>();
        if (list is { Length: > sizeof(int) } bytes)
        {
            for (var rest = bytes[sizeof(int)..]; !rest.IsEmpty;)
            {
                var length = Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(rest.Span));
                numbers.Add(length == 0 ? null : Number(rest.Slice(sizeof(int), length)));
                rest = rest[(sizeof(int) + length)..];
            }
        }

        return numbers;
    }

    private static long? Number(ReadOnlyMemory<byte>? value) => value switch
    {
        { Length: sizeof(long) } bytes => BinaryPrimitives.ReadInt64BigEndian(bytes.Span),
        { Length: sizeof(int) } bytes => BinaryPrimitives.ReadInt32BigEndian(bytes.Span),
        _ => null,
    };
}
