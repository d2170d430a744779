using System.Collections.Immutable;
using System.Text;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>How well a value matches a target type.</summary>
internal enum Fit : byte
{
    None,
    Possible,
    Exact,
}

/// <summary>
/// Cassandra's rules for assignability and for the default type of a literal (<c>Constants.Literal</c>,
/// <c>AbstractType.isValueCompatibleWith</c>).
/// </summary>
internal static class Fits
{
    /// <summary>The same type fits exactly. A type with a compatible serialized form is a possible fit.</summary>
    public static Fit Of(CqlType value, CqlType type) =>
        value.AsFrozen().Equals(type.AsFrozen()) ? Fit.Exact : IsValueCompatible(type.CqlName, value.CqlName) ? Fit.Possible : Fit.None;

    public static Fit Of(LiteralTerm literal, CqlType type)
    {
        if (type.Equals(Preferred(literal)))
        {
            return Fit.Exact;
        }

        var isPossible = literal.Kind switch
        {
            LiteralKind.Integer => type.CqlName is "date" or "time" or "timestamp" || Numbers.IsNumber(type) && !type.Equals(NativeType.Counter),
            LiteralKind.Float => type.CqlName is "float" or "double" or "decimal",
            LiteralKind.String when Guid.TryParseExact(literal.Text, "D", out _) => type.CqlName is "text" or "uuid" or "timeuuid",
            LiteralKind.String => type.CqlName is "text" or "ascii" or "inet" or "date" or "time" or "timestamp",
            LiteralKind.Uuid => type.CqlName is "timeuuid",
            _ => false,
        };
        return isPossible ? Fit.Possible : Fit.None;
    }

    /// <summary>A constant's default type (for a number, the smallest that fits). Null for non-constants and empty collections.</summary>
    public static CqlType? Preferred(Term term) => term switch
    {
        LiteralTerm literal => literal.Kind switch
        {
            LiteralKind.Integer or LiteralKind.Float => Numbers.TypeOf(literal.Text, literal.Kind == LiteralKind.Integer),
            LiteralKind.String => Ascii.IsValid(literal.Text) ? NativeType.Ascii : NativeType.Text,
            LiteralKind.Boolean => NativeType.Boolean,
            LiteralKind.Uuid => NativeType.Uuid,
            LiteralKind.Hex => NativeType.Blob,
            _ => NativeType.Duration,
        },
        ListTerm list when OfAll(list.Items) is { } type => new ListType(type, frozen: true),
        SetTerm set when OfAll(set.Items) is { } type => new SetType(type, frozen: true),
        MapTerm map when OfAll(map.Entries.Select(static entry => entry.Key)) is { } key
            && OfAll(map.Entries.Select(static entry => entry.Value)) is { } value => new MapType(key, value, frozen: true),
        TupleTerm { Items: [var only] } => Preferred(only),
        TupleTerm tuple when tuple.Items.Select(Preferred).ToList() is var types && !types.Contains(null) => new TupleType([.. types!]),
        _ => null,
    };

    /// <summary>The type of one item to which all the other items are assignable; null if there is none.</summary>
    private static CqlType? OfAll(IEnumerable<Term> items)
    {
        ImmutableArray<CqlType> types = [.. items.Select(Preferred).OfType<CqlType>().Distinct()];
        return types.FirstOrDefault(type => types.All(other => Of(other, type) != Fit.None));
    }

    private static bool IsValueCompatible(string type, string other) => type switch
    {
        "blob" => true,
        "text" => other == "ascii",
        "uuid" => other == "timeuuid",
        "date" => other == "int",
        "bigint" => other == "timestamp",
        "timestamp" or "time" => other == "bigint",
        "varint" => other is "int" or "bigint" or "timestamp",
        _ => false,
    };
}
