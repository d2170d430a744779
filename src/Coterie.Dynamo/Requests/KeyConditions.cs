using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Requests;

/// <summary>Turns the key condition of a Query into a partition, and a slice of its rows.</summary>
internal static class KeyConditions
{
    /// <summary>Sorts after every byte that can follow a value in an entry key.</summary>
    private const byte AfterAll = 0xFF;

    /// <param name="rows">The schema of the table itself, or of the table that stores an index's entries.</param>
    public static (ReadOnlyMemory<byte> Partition, RowSlice Slice) Bind(Condition condition, ItemKeySchema key, TableSchema rows)
    {
        Comparison? onHash = null, onRange = null;
        var parts = Parts(condition).ToList();
        if (parts.Exists(part => !key.Has(part.Name)))
        {
            throw key.All.FirstOrDefault(wanted => !parts.Exists(part => part.Name == wanted.Name)) is { } missed ? Missed(missed) : NotSupported();
        }

        foreach (var (name, comparison) in parts)
        {
            ref var slot = ref name == key.Hash.Name ? ref onHash : ref onRange;
            slot = slot is null ? comparison : throw DynamoException.Validation("KeyConditionExpressions must only contain one condition per key");
        }

        var partition = onHash is null ? throw Missed(key.Hash)
            : onHash.Comparator == Comparator.Equal ? Values(onHash, key, key.Hash)[0]
            : throw NotSupported();
        return (partition, onRange is null ? RowSlice.All : Slice(onRange.Comparator, Values(onRange, key, key.Range!), rows));
    }

    private static IEnumerable<(string Name, Comparison Comparison)> Parts(Condition condition) => condition switch
    {
        And both => Parts(both.Left).Concat(Parts(both.Right)),
        Comparison { Subject: Constant value, Others: [AttributePath path] } turned when Mirrored(turned.Comparator) is { } comparator =>
            Parts(Comparison.Of(comparator, path, [value], DynamoException.Validation)),
        Comparison { Subject: AttributePath { Steps.Length: 1 } path, Comparator: Comparator.Equal or (>= Comparator.Less and <= Comparator.Between) or Comparator.BeginsWith } comparison
            when comparison.Others.All(static other => other is Constant) => [(path.Attribute, comparison)],
        _ => throw NotSupported(),
    };

    private static Comparator? Mirrored(Comparator comparator) => comparator switch
    {
        Comparator.Equal => Comparator.Equal,
        Comparator.Less => Comparator.Greater,
        Comparator.AtMost => Comparator.AtLeast,
        Comparator.Greater => Comparator.Less,
        Comparator.AtLeast => Comparator.AtMost,
        _ => null,
    };

    private static ReadOnlyMemory<byte>[] Values(Comparison comparison, ItemKeySchema key, KeyAttribute part) =>
        [.. comparison.Others.Cast<Constant>().Select(constant => constant.Value.Kind == part.Kind
            ? KeyValues.Check(key, part, constant.Value).ToColumn()
            : throw ItemParser.Invalid("Condition parameter type does not match schema type"))];

    private static RowSlice Slice(Comparator comparator, ReadOnlyMemory<byte>[] values, TableSchema rows)
    {
        var (before, all) = (RowKey.EntryOf(rows, values[0]), RowSlice.All);
        byte[] after = [.. RowKey.EntryOf(rows, values[^1]), AfterAll];
        return comparator switch
        {
            Comparator.Less => all with { End = before },
            Comparator.AtMost => all with { End = after },
            Comparator.Greater => all with { Start = after },
            Comparator.AtLeast => all with { Start = before },
            Comparator.BeginsWith => values[0].Span.TrimEnd(byte.MaxValue) is [.. var stem, var last]
                ? new RowSlice(before, RowKey.EntryOf(rows, (byte[])[.. stem, (byte)(last + 1)]))
                : all with { Start = before },
            _ => new RowSlice(before, after),
        };
    }

    private static DynamoException Missed(KeyAttribute part) => DynamoException.Validation($"Query condition missed key schema element: {Quoted.Of(part.Name)}");

    private static DynamoException NotSupported() => DynamoException.Validation("Query key condition not supported");
}
