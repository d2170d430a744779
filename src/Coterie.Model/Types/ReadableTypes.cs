namespace Coterie.Model.Types;

/// <summary>Cassandra's type compatibility rules. A new type can read an old type's bytes if they keep their meaning or get a more general one, if they sort
/// the same wherever order matters, and if a variable-length type does not become fixed-length.</summary>
internal static class ReadableTypes
{
    /// <summary>Whether every value of the old type is also a valid value of the new one.</summary>
    public static bool Reads(CqlType type, CqlType before) => type.CqlName == before.CqlName || (type, before) switch
    {
        (ListType list, ListType old) => list.Frozen == old.Frozen && Reads(list.Element, old.Element),
        (SetType set, SetType old) => set.Frozen == old.Frozen && Sorts(set.Element, old.Element),
        (MapType map, MapType old) => map.Frozen == old.Frozen && Sorts(map.Key, old.Key) && Reads(map.Value, old.Value),
        (TupleType tuple, TupleType old) => Begins(tuple, old, Reads),
        _ => Sorts(type, before) || (type.CqlName, before.CqlName) switch
        {
            ("bigint", "timestamp") or ("timestamp", "bigint") or ("uuid", "timeuuid") => true,
            ("blob", "date" or "decimal" or "duration" or "inet" or "smallint" or "time" or "tinyint" or "varint") => true,
            ("blob", _) => before is FieldsType { IsMultiCell: false },
            _ => false,
        },
    };

    /// <summary>Whether the new type can read the old values and sorts them the same way, as set elements and map keys require.</summary>
    private static bool Sorts(CqlType type, CqlType before) => type.CqlName == before.CqlName || (type, before) switch
    {
        (ListType { Frozen: true } list, ListType { Frozen: true } old) => Sorts(list.Element, old.Element),
        (TupleType tuple, TupleType old) => Begins(tuple, old, Sorts),
        _ => (type.CqlName, before.CqlName) is ("text", "ascii") or ("blob", "ascii" or "text"),
    };

    /// <summary>Whether the old tuple's fields are a compatible prefix of the new one's. Added fields read as null.</summary>
    private static bool Begins(TupleType tuple, TupleType old, Func<CqlType, CqlType, bool> reads) =>
        tuple.FieldTypes.Length >= old.FieldTypes.Length && old.FieldTypes.Zip(tuple.FieldTypes).All(pair => reads(pair.Second, pair.First));
}
