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
        var given = Comparisons(condition, key);
        var (hashes, last) = (key.Hashes.Length, given.Length - 1);

        // The value of each attribute up to the last that has a condition. For BETWEEN, that is the lower bound.
        var columns = new ReadOnlyMemory<byte>[given.Length];
        ReadOnlyMemory<byte> upper = default;
        for (var i = 0; i <= last; i++)
        {
            columns[i] = Column(given[i]!.Others[0], key, key.All[i]);
            upper = given[i]!.Others is [_, var second] ? Column(second, key, key.All[i]) : columns[i];
        }

        if (key.IsMultiAttribute)
        {
            CheckTotals(given, key);
        }

        var slice = last < hashes ? RowSlice.All : Slice(rows, columns.AsSpan(hashes..last), given[last]!.Comparator, columns[last], upper);
        return (RowKey.PartitionOf(columns.AsSpan(0, hashes)), slice);
    }

    /// <summary>Returns the conditions in key order: equalities for all hash attributes, then conditions for none, some or all of the range attributes,
    /// without a gap. Only the last range condition can be other than an equality.</summary>
    private static Comparison?[] Comparisons(Condition condition, ItemKeySchema key)
    {
        var parts = Parts(condition).ToList();
        if (parts.Exists(part => !key.Has(part.Name)))
        {
            throw key.All.FirstOrDefault(wanted => !parts.Exists(part => part.Name == wanted.Name)) is { } missed ? Missed(missed) : NotSupported();
        }

        var given = new Comparison?[key.All.Length];
        foreach (var (name, comparison) in parts)
        {
            ref var slot = ref given[key.PlaceOf(name)];
            slot = slot is null ? comparison : throw DynamoException.Validation("KeyConditionExpressions must only contain one condition per key");
        }

        var (hashes, last) = (key.Hashes.Length, Array.FindLastIndex(given, static comparison => comparison is not null));
        if (WithoutEquality(given, key, 0, hashes) is { } onHash)
        {
            throw key.IsMultiAttribute ? DynamoException.Validation($"HASH key attributes {onHash} must have equality conditions specified in the query")
                : given[0] is null ? Missed(key.Hash)
                : NotSupported();
        }

        return WithoutEquality(given, key, hashes, last) is { } onRange
            ? throw DynamoException.Validation($"RANGE key attributes {onRange} must have equality conditions specified in the query "
                + $"because a condition is present on key attribute {Quoted.Of(key.All[last].Name)}")
            : given[..(last + 1)];
    }

    /// <summary>Lists the attributes from <paramref name="start"/> to just before <paramref name="end"/> that have no equality. Null if there are none.</summary>
    private static string? WithoutEquality(Comparison?[] given, ItemKeySchema key, int start, int end)
    {
        string? names = null;
        for (var i = start; i < end; i++)
        {
            if (given[i]?.Comparator != Comparator.Equal)
            {
                names += (names is null ? "" : ", ") + Quoted.Of(key.All[i].Name);
            }
        }

        return names;
    }

    private static IEnumerable<(string Name, Comparison Comparison)> Parts(Condition condition) => condition switch
    {
        And both => Parts(both.Left).Concat(Parts(both.Right)),
        Comparison { Subject: Constant value, Others: [AttributePath path] } turned when Mirrored(turned.Comparator) is { } comparator =>
            Parts(Comparison.Of(comparator, path, [value], DynamoException.Validation)),
        Comparison { Subject: AttributePath { Steps.Length: 1 } path, Comparator: Comparator.Equal or (>= Comparator.Less and <= Comparator.Between) or Comparator.BeginsWith } comparison
            when comparison.Others.All(static other => other is Constant) => [(path.Attribute, comparison)],
        Or => throw InvalidOperator("OR"),
        Not not => throw InvalidOperator(not.Inner is Comparison { Comparator: Comparator.Exists } ? "attribute_not_exists" : "NOT"),
        Comparison { Comparator: Comparator.Unequal or Comparator.In or > Comparator.BeginsWith } other => throw InvalidOperator(Comparison.NameOf(other.Comparator)),
        Comparison { Subject: AttributePath { Steps.Length: > 1 } } => throw DynamoException.Validation("KeyConditionExpressions cannot have conditions on nested attributes"),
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

    private static ReadOnlyMemory<byte> Column(Operand operand, ItemKeySchema key, KeyAttribute part) => ((Constant)operand).Value is var value && value.Kind == part.Kind
        ? KeyValues.Check(key, part, value).ToColumn()
        : throw ItemParser.Invalid("Condition parameter type does not match schema type");

    /// <summary>Checks the size limits that the attributes share. Of the two bounds of BETWEEN, the longer counts.</summary>
    private static void CheckTotals(Comparison?[] given, ItemKeySchema key)
    {
        var values = new Item(key.All.Zip(given).ToDictionary(
            static one => one.First.Name, static one => one.Second!.Others.Select(static other => ((Constant)other).Value).MaxBy(static value => value.Size)!));
        foreach (var part in key.All)
        {
            KeyValues.CheckTotal(key, part, values);
        }
    }

    /// <param name="prefix">The values of the range attributes before the one that is compared.</param>
    /// <param name="upper">The upper bound of BETWEEN; otherwise the same as <paramref name="value"/>.</param>
    private static RowSlice Slice(TableSchema rows, ReadOnlySpan<ReadOnlyMemory<byte>> prefix, Comparator comparator, ReadOnlyMemory<byte> value, ReadOnlyMemory<byte> upper)
    {
        var all = prefix.IsEmpty ? RowSlice.All : new RowSlice(RowKey.EntryOf(rows, prefix), After(RowKey.EntryOf(rows, prefix)));
        var (before, after) = (Bound(rows, prefix, value), After(Bound(rows, prefix, upper)));
        return comparator switch
        {
            Comparator.Less => all with { End = before },
            Comparator.AtMost => all with { End = after },
            Comparator.Greater => all with { Start = after },
            Comparator.AtLeast => all with { Start = before },
            Comparator.BeginsWith => value.Span.TrimEnd(byte.MaxValue) is [.. var stem, var last]
                ? new RowSlice(before, Bound(rows, prefix, (byte[])[.. stem, (byte)(last + 1)]))
                : all with { Start = before },
            _ => new RowSlice(before, after),
        };
    }

    private static byte[] After(byte[] prefix) => [.. prefix, AfterAll];

    private static byte[] Bound(TableSchema rows, ReadOnlySpan<ReadOnlyMemory<byte>> prefix, ReadOnlyMemory<byte> value) =>
        prefix.IsEmpty ? RowKey.EntryOf(rows, value) : RowKey.EntryOf(rows, [.. prefix, value]);

    private static DynamoException Missed(KeyAttribute part) => DynamoException.Validation($"Query condition missed key schema element: {Quoted.Of(part.Name)}");

    private static DynamoException InvalidOperator(string name) => DynamoException.Validation($"Invalid operator used in KeyConditionExpression: {name}");

    private static DynamoException NotSupported() => DynamoException.Validation("Query key condition not supported");
}
