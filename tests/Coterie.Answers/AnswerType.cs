using System.Text.RegularExpressions;
using Coterie.Protocol;

namespace Coterie.Answers;

/// <summary>
/// The type of a column or bind marker (protocol v4 §4.2.5.2). It prints as in the answer files: <c>map&lt;text, int&gt;</c>,
/// <c>address{street text, postcode int}</c>.
/// </summary>
/// <param name="Name">The CQL type name, or the name of a user-defined type.</param>
/// <param name="Parts">The types of the elements, of the keys and values, or of the fields.</param>
/// <param name="Fields">The field names, or null if the type is not user-defined.</param>
/// <param name="Dimensions">The number of dimensions, if the type is a vector.</param>
internal sealed partial record AnswerType(string Name, IReadOnlyList<AnswerType> Parts, IReadOnlyList<string>? Fields = null, int Dimensions = 0)
{
    private static readonly Dictionary<int, string> Simple = new()
    {
        [0x01] = "ascii", [0x02] = "bigint", [0x03] = "blob", [0x04] = "boolean", [0x05] = "counter", [0x06] = "decimal", [0x07] = "double", [0x08] = "float",
        [0x09] = "int", [0x0B] = "timestamp", [0x0C] = "uuid", [0x0D] = "text", [0x0E] = "varint", [0x0F] = "timeuuid", [0x10] = "inet", [0x11] = "date",
        [0x12] = "time", [0x13] = "smallint", [0x14] = "tinyint", [0x15] = "duration",
    };

    private static readonly Dictionary<string, string> Classes = new(StringComparer.Ordinal)
    {
        ["Int32"] = "int", ["Long"] = "bigint", ["UTF8"] = "text", ["Float"] = "float", ["Double"] = "double", ["Boolean"] = "boolean", ["UUID"] = "uuid",
        ["TimeUUID"] = "timeuuid", ["Bytes"] = "blob", ["Ascii"] = "ascii", ["Short"] = "smallint", ["Byte"] = "tinyint", ["Decimal"] = "decimal",
        ["Integer"] = "varint", ["Timestamp"] = "timestamp", ["SimpleDate"] = "date", ["Time"] = "time", ["InetAddress"] = "inet", ["Duration"] = "duration",
    };

    public static AnswerType Read(ref BodyReader reader)
    {
        var code = reader.ReadShort();
        switch (code)
        {
            case 0x00:
                return OfClass(reader.ReadString());
            case 0x20:
                return new AnswerType("list", [Read(ref reader)]);
            case 0x21:
                return new AnswerType("map", [Read(ref reader), Read(ref reader)]);
            case 0x22:
                return new AnswerType("set", [Read(ref reader)]);
            case 0x30:
                return ReadUserDefined(ref reader);
            case 0x31:
                var parts = new AnswerType[reader.ReadShort()];
                for (var i = 0; i < parts.Length; i++)
                {
                    parts[i] = Read(ref reader);
                }

                return new AnswerType("tuple", parts);
            default:
                return new AnswerType(Simple.GetValueOrDefault(code) ?? $"type 0x{code:x}", []);
        }
    }

    public override string ToString() => this switch
    {
        { Fields: { } fields } => $"{Name}{{{string.Join(", ", fields.Zip(Parts, static (field, part) => $"{field} {part}"))}}}",
        { Dimensions: > 0 } => $"vector<{Parts[0]}, {Dimensions}>",
        { Parts.Count: > 0 } => $"{Name}<{string.Join(", ", Parts)}>",
        _ => Name,
    };

    private static AnswerType ReadUserDefined(ref BodyReader reader)
    {
        reader.ReadString();
        var name = reader.ReadString();
        var parts = new AnswerType[reader.ReadShort()];
        var fields = new string[parts.Length];
        for (var i = 0; i < parts.Length; i++)
        {
            fields[i] = reader.ReadString();
            parts[i] = Read(ref reader);
        }

        return new AnswerType(name, parts, fields);
    }

    private static AnswerType OfClass(string name)
    {
        if (VectorClass().Match(name) is { Success: true } vector)
        {
            return new AnswerType("vector", [new AnswerType(NameOf(vector.Groups["element"].Value), [])], null, int.Parse(vector.Groups["dimensions"].Value, null));
        }

        return new AnswerType(SimpleClass().Match(name) is { Success: true } simple ? NameOf(simple.Groups["name"].Value) : name, []);
    }

    private static string NameOf(string name) => Classes.GetValueOrDefault(name, name);

    [GeneratedRegex(@"^(org\.apache\.cassandra\.db\.marshal\.)?(?<name>\w+)Type$")]
    private static partial Regex SimpleClass();

    [GeneratedRegex(@"^org\.apache\.cassandra\.db\.marshal\.VectorType\(\s*(org\.apache\.cassandra\.db\.marshal\.)?(?<element>\w+)Type\s*,\s*(?<dimensions>\d+)\s*\)$")]
    private static partial Regex VectorClass();
}
