using System.Globalization;
using System.Text;
using Coterie.Model;
using Coterie.Model.Types;

namespace Coterie.Protocol;

/// <summary>The [option] that describes a column (native protocol v4 §4.2.5.2).</summary>
public sealed record WireType(WireTypeId Id, string? Custom, WireType? First, WireType? Second)
{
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
            WireTypeId.Custom => OfClass(reader.ReadString(), depth),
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
        var fields = new (string, WireType)[reader.ReadCount(bytesEach: 2)];
        for (var i = 0; i < fields.Length; i++)
        {
            fields[i] = (named ? reader.ReadString() : "", Read(ref reader, depth + 1));
        }

        return fields;
    }

    /// <summary>Parses a custom type's class name. Protocol v4 has no type ids for durations and vectors.</summary>
    private static WireType OfClass(string name, int depth)
    {
        if (MarshalNames.FindNative(name) is { } native)
        {
            return new WireType((WireTypeId)native.OptionId, null, null, null);
        }

        var open = name.IndexOf('(', StringComparison.Ordinal);
        var kind = open > 0 && name[^1] == ')' && depth <= 2 * Limits.NestingMax ? name[(name.LastIndexOf('.', open) + 1)..open] : "";
        return (kind, kind == "" ? [] : Arguments(name[(open + 1)..^1])) switch
        {
            ("FrozenType", [var inner]) => Of(inner),
            ("ListType", [var element]) => new WireType(WireTypeId.List, null, Of(element), null),
            ("SetType", [var element]) => new WireType(WireTypeId.Set, null, Of(element), null),
            ("MapType", [var key, var value]) => new WireType(WireTypeId.Map, null, Of(key), Of(value)),
            ("TupleType", var fields) => new WireType(WireTypeId.Tuple, null, null, null) { Fields = [.. fields.Select(field => ("", Of(field)))] },
            ("UserType", [_, var type, .. var fields]) => new WireType(WireTypeId.UserDefined, FromHex(type), null, null)
            {
                Fields = [.. fields.Select(static field => field.Split(':', 2)).Select(field => (FromHex(field[0]), Of(field[^1])))],
            },
            ("VectorType", [var element, var size]) when int.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var dimensions) =>
                new WireType(WireTypeId.Custom, name, Of(element), null) { Dimensions = dimensions },
            _ => new WireType(WireTypeId.Custom, name, null, null),
        };

        WireType Of(string inner) => OfClass(inner, depth + 1);
    }

    /// <summary>Splits at the commas that are outside parentheses.</summary>
    private static string[] Arguments(string text)
    {
        var (arguments, start, depth) = (new List<string>(), 0, 0);
        for (var i = 0; i < text.Length; i++)
        {
            depth += text[i] == '(' ? 1 : text[i] == ')' ? -1 : 0;
            if (depth == 0 && text[i] == ',')
            {
                arguments.Add(text[start..i].Trim());
                start = i + 1;
            }
        }

        return [.. arguments, text[start..].Trim()];
    }

    private static string FromHex(string hex) => hex.Length % 2 == 0 && hex.All(char.IsAsciiHexDigit)
        ? Encoding.UTF8.GetString(Convert.FromHexString(hex))
        : throw new MalformedDataException("A name in a type's class is not hexadecimal");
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
