using System.Globalization;
using Coterie.Model;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>The [option] that describes a column (native protocol v4 §4.2.5.2).</summary>
public sealed record WireType(WireTypeId Id, string? Custom, WireType? First, WireType? Second)
{
    private const string Vector = "org.apache.cassandra.db.marshal.VectorType(";

    /// <summary>The fields of a tuple or user-defined type; null for other types.</summary>
    public IReadOnlyList<(string Name, WireType Type)>? Fields { get; init; }

    /// <summary>The number of elements of a vector, whose element type is <c>First</c>. 0 for other types.</summary>
    public int Dimensions { get; init; }

    /// <summary>The fixed size in bytes of a value inside a vector. 0 if the size varies and is given by a length prefix.</summary>
    public int LengthInVector => Id switch
    {
        WireTypeId.Boolean => 1,
        WireTypeId.Int or WireTypeId.Float => sizeof(int),
        WireTypeId.Bigint or WireTypeId.Double or WireTypeId.Timestamp => sizeof(long),
        WireTypeId.Uuid or WireTypeId.Timeuuid => 16,
        _ => Dimensions * (First?.LengthInVector ?? 0),
    };

    public static WireType Read(ref BodyReader reader, int depth = 0)
    {
        if (depth > Limits.NestingMax)
        {
            throw new MalformedDataException("A type is nested too deeply");
        }

        var id = (WireTypeId)reader.ReadShort();
        return id switch
        {
            WireTypeId.Custom => OfClass(reader.ReadString()),
            WireTypeId.List or WireTypeId.Set => new WireType(id, null, Read(ref reader, depth + 1), null),
            WireTypeId.Map => new WireType(id, null, Read(ref reader, depth + 1), Read(ref reader, depth + 1)),
            WireTypeId.UserDefined => ReadUserDefined(ref reader, depth),
            WireTypeId.Tuple => new WireType(id, null, null, null) { Fields = ReadFields(ref reader, depth, named: false) },
            _ => new WireType(id, null, null, null),
        };
    }

    private static WireType ReadUserDefined(ref BodyReader reader, int depth)
    {
        reader.ReadString();
        return new WireType(WireTypeId.UserDefined, reader.ReadString(), null, null) { Fields = ReadFields(ref reader, depth, named: true) };
    }

    private static (string Name, WireType Type)[] ReadFields(ref BodyReader reader, int depth, bool named)
    {
        var fields = new (string, WireType)[reader.ReadShort()];
        for (var i = 0; i < fields.Length; i++)
        {
            fields[i] = (named ? reader.ReadString() : "", Read(ref reader, depth + 1));
        }

        return fields;
    }

    /// <summary>Parses a custom type's class name. Protocol v4 has no type ids for durations and vectors.</summary>
    private static WireType OfClass(string name)
    {
        if (MarshalNames.FindNative(name) is { } native)
        {
            return new WireType((WireTypeId)native.OptionId, null, null, null);
        }

        var comma = name.LastIndexOf(',');
        return comma > Vector.Length && name.StartsWith(Vector, StringComparison.Ordinal)
            && int.TryParse(name.AsSpan(comma + 1).Trim(" )"), NumberStyles.None, CultureInfo.InvariantCulture, out var dimensions)
            ? new WireType(WireTypeId.Custom, name, OfClass(name[Vector.Length..comma].Trim()), null) { Dimensions = dimensions }
            : new WireType(WireTypeId.Custom, name, null, null);
    }
}

/// <summary>The protocol's type ids.</summary>
public enum WireTypeId
{
    Custom = 0x00,
    Ascii = 0x01,
    Bigint = 0x02,
    Blob = 0x03,
    Boolean = 0x04,
    Counter = 0x05,
    Decimal = 0x06,
    Double = 0x07,
    Float = 0x08,
    Int = 0x09,
    Timestamp = 0x0B,
    Uuid = 0x0C,
    Varchar = 0x0D,
    Varint = 0x0E,
    Timeuuid = 0x0F,
    Inet = 0x10,
    Date = 0x11,
    Time = 0x12,
    Smallint = 0x13,
    Tinyint = 0x14,
    Duration = 0x15,
    List = 0x20,
    Map = 0x21,
    Set = 0x22,
    UserDefined = 0x30,
    Tuple = 0x31,
}
