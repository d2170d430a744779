using System.Collections.Frozen;
using System.Text;

namespace Coterie.Model.Types;

/// <summary>Maps types to Cassandra class names. Drivers need them for durations and vectors, which have no protocol v4 id.</summary>
public static class MarshalNames
{
    private const string Package = "org.apache.cassandra.db.marshal.";

    private static readonly FrozenDictionary<string, NativeType> Natives = NativeType.All.ToFrozenDictionary(static type => $"{OfNative(type)}Type", StringComparer.Ordinal);

    /// <param name="inFrozen">Whether the type is inside a frozen type, and so needs no frozen marker of its own.</param>
    public static string Of(CqlType type, bool inFrozen = false) => type switch
    {
        VectorType vector => $"{Package}VectorType({Of(vector.Element, inFrozen)} , {vector.Dimensions})",
        CollectionType { Frozen: true } or UserType { Frozen: true } when !inFrozen => $"{Package}FrozenType({Of(type, inFrozen: true)})",
        ListType list => $"{Package}ListType({Of(list.Element, inFrozen)})",
        SetType set => $"{Package}SetType({Of(set.Element, inFrozen)})",
        MapType map => $"{Package}MapType({Of(map.Key, inFrozen)},{Of(map.Value, inFrozen)})",
        UserType user => $"{Package}UserType({user.Keyspace},{Hex(user.Name)},{string.Join(',', user.Fields.Select(field => $"{Hex(field.Name)}:{Of(field.Type, inFrozen)}"))})",
        TupleType tuple => $"{Package}TupleType({string.Join(',', tuple.FieldTypes.Select(field => Of(field, inFrozen)))})",
        _ => $"{Package}{OfNative(type)}Type",
    };

    /// <summary>Finds a native type by its Cassandra class name, with or without the package; null if there is none.</summary>
    public static NativeType? FindNative(string name) => Natives.GetValueOrDefault(name.StartsWith(Package, StringComparison.Ordinal) ? name[Package.Length..] : name);

    private static string OfNative(CqlType type) => type.CqlName switch
    {
        "int" => "Int32",
        "bigint" => "Long",
        "smallint" => "Short",
        "tinyint" => "Byte",
        "varint" => "Integer",
        "text" => "UTF8",
        "blob" => "Bytes",
        "uuid" => "UUID",
        "timeuuid" => "TimeUUID",
        "date" => "SimpleDate",
        "inet" => "InetAddress",
        "counter" => "CounterColumn",
        var name => char.ToUpperInvariant(name[0]) + name[1..],
    };

    private static string Hex(string name) => Convert.ToHexStringLower(Encoding.UTF8.GetBytes(name));
}
