using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Tables;
using Coterie.Model;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Requests;

/// <summary>Turns the key condition of a Query into a partition, and a slice of its rows.</summary>
internal static class KeyConditions
{
    /// <summary>Above every byte that can follow a value in an entry key.</summary>
    private const byte AfterAll = 0xFF;

    /// <param name="rows">The table itself, or the entries of an index.</param>
    public static (ReadOnlyMemory<byte> Partition, RowSlice Slice) Bind(Condition condition, ItemKeySchema key, TableSchema rows)
    {
        Comparison? onHash = null, onRange = null;
        foreach (var (name, comparison) in Parts(condition))
        {
            ref var slot = ref name == key.Hash.Name ? ref onHash : ref onRange;
            slot = !key.Has(name) ? throw DynamoException.Validation($"Query condition missed key schema element, or names another attribute: {Quoted.Of(name)}")
                : slot is null ? comparison
                : throw DynamoException.Validation("KeyConditionExpressions must only contain one condition per key");
        }

        var partition = onHash is null ? throw DynamoException.Validation($"Query condition missed key schema element: {Quoted.Of(key.Hash.Name)}")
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
        [.. comparison.Others.Cast<Constant>().Select(constant => DynamoTable.KeyProblem(key, part, constant.Value) is { } problem ? throw ItemParser.Invalid(problem) : constant.Value.ToColumn())];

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

    private static DynamoException NotSupported() => DynamoException.Validation("Query key condition not supported");
}
