using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cli.Tests.Cql;

/// <summary>Generates CQL types, and values as the protocol's bytes, with a bias towards those that are hard to write as text.</summary>
internal sealed class RandomValues(Random random)
{
    private static readonly string[] Names = ["a", "A", "userId", "B c", "q\"r", @"c:\new", "null", "É"];

    private static readonly string[] Pieces =
    [
        "\\", @"\\", @"\n", @"\x01", @"\u00e9", @"\N", "\"", "\\\"", "'", ",", ";", "|", ": ", "]", "}", ")", "\n", "\r", "\t", "\0", " ",
        "null", "None", "0x", "0", "=", "k", "a", "\u001b", "é", "\uFEFF", "\u00A0", "😀",
    ];

    public static IEnumerable<CqlType> Natives => NativeType.All.Where(static type => !type.Equals(NativeType.Counter));

    /// <summary>The statements that create the generated types, in the keyspace k.</summary>
    public List<string> Definitions { get; } = [];

    /// <summary>Whether NaN and the infinities occur.</summary>
    public bool HasNonFinite { get; set; }

    /// <summary>
    /// Whether to generate values that only bytes can express: numbers of zero bytes, IPv4 addresses in IPv6 form,
    /// and the smallest duration.
    /// </summary>
    public bool HasRawValues { get; set; }

    public CqlType Type(int depth) => CqlTypeParser.Parse((depth == 0 ? -1 : random.Next(6)) switch
    {
        0 => $"frozen<list<{Inner(depth).Definition}>>",
        1 => $"frozen<set<{Key(depth).Definition}>>",
        2 => $"frozen<map<{Key(depth).Definition}, {Inner(depth).Definition}>>",
        3 => $"tuple<{Inner(depth).Definition}, {Inner(depth).Definition}>",
        4 => $"vector<{Inner(depth).Definition}, 2>",
        5 => UserDefined(depth).Definition,
        _ => random.Next(3) == 0 ? "text" : OneOf([.. Natives]).Definition,
    });

    public byte[] Value(CqlType type)
    {
        var bytes = new ArrayBufferWriter<byte>();
        switch (type)
        {
            case CollectionType collection:
                var width = type is MapType ? 2 : 1;
                var elements = new CollectionWriter(width);
                foreach (var part in Enumerable.Range(0, random.Next(3) * width))
                {
                    elements.Add(ValueOrEmpty(collection.PartType(part % width)));
                }

                elements.CopyTo(bytes);
                break;
            case FieldsType fields:
                foreach (var field in fields.FieldTypes)
                {
                    WriteField(bytes, field);
                }

                break;
            case VectorType vector:
                vector.WriteElement(bytes, Value(vector.Element));
                vector.WriteElement(bytes, Value(vector.Element));
                break;
            default:
                return Native(type.CqlName);
        }

        return bytes.WrittenSpan.ToArray();
    }

    public byte[] ValueOrEmpty(CqlType type) =>
        HasRawValues && type is NativeType { AllowsEmpty: true } && random.Next(10) == 0 ? [] : Value(type);

    private static byte[] BigEndian(long number, int length) =>
        Convert.FromHexString(number.ToString("X16", CultureInfo.InvariantCulture))[^length..];

    private void WriteField(ArrayBufferWriter<byte> bytes, CqlType type)
    {
        if (random.Next(4) == 0)
        {
            FieldsType.WriteNull(bytes);
        }
        else
        {
            FieldsType.WriteField(bytes, ValueOrEmpty(type));
        }
    }

    private CqlType Inner(int depth) => Type(random.Next(depth));

    private CqlType Key(int depth) => Inner(depth) is { AllowedInKey: true } type ? type : NativeType.Text;

    private UserType UserDefined(int depth)
    {
        var fields = random.GetItems(Names, 3).Distinct().Select(name => (Name: name, Type: Inner(depth))).ToList();
        var type = new UserType("k", $"u{Definitions.Count}", [.. fields], frozen: true);
        var declared = fields.Select(static field => $"{CqlText.QuotedName(field.Name)} {field.Type.CqlName}");
        Definitions.Add($"CREATE TYPE k.{type.Name} ({string.Join(", ", declared)})");
        return type;
    }

    private byte[] Native(string type) => type switch
    {
        "text" => Encoding.UTF8.GetBytes(string.Concat(random.GetItems(Pieces, random.Next(4)))),
        "ascii" => [.. Native("text").Where(static code => code < 0x80)],
        "blob" => Bytes(random.Next(3)),
        "boolean" => [(byte)random.Next(2)],
        "tinyint" => Integer(1),
        "smallint" => Integer(2),
        "int" => Integer(4),
        "bigint" or "timestamp" => Integer(8),
        "date" => BigEndian((1L << 31) + Number(32), 4),
        "time" => BigEndian(OneOf(0, 86_399_999_999_999, random.NextInt64(86_400_000_000_000)), 8),
        "varint" => new BigInteger(Bytes(random.Next(20))).ToByteArray(isBigEndian: true),
        "decimal" => [.. BigEndian(Number(OneOf(4, HasRawValues ? 32 : 31)), 4), .. Native("varint")],
        "float" => BigEndian(Floating(infinity: 0x7F80_0000, notANumber: 0x7FC0_0000, sign: int.MinValue), 4),
        "double" => BigEndian(Floating(infinity: 0x7FF0L << 48, notANumber: 0x7FF8L << 48, sign: long.MinValue), 8),
        "uuid" => Bytes(16),
        "timeuuid" => [.. Bytes(6), 0x11, .. Bytes(9)],
        "inet" => OneOf(Bytes(4), Bytes(16), [.. new byte[10], .. BigEndian(HasRawValues ? 0xFFFF : 0, 2), .. Bytes(4)]),
        "duration" => Duration(),
        _ => throw new ArgumentException($"Add a generator for {type}", nameof(type)),
    };

    private long Floating(long infinity, long notANumber, long sign) => HasNonFinite && random.Next(4) == 0
        ? OneOf(infinity, infinity | sign, notANumber)
        : OneOf(0, 1, infinity - 1, random.NextInt64(infinity)) | OneOf(0, sign);

    private byte[] Duration()
    {
        var (bytes, isNegative) = (new ArrayBufferWriter<byte>(), random.Next(2) == 0);
        Durations.Write(bytes, Part(32), Part(32), Part(64));
        return bytes.WrittenSpan.ToArray();

        long Part(int bits) => Math.Max(Number(bits), 0) is var size && isNegative ? -size - (HasRawValues ? 1 : 0) : size;
    }

    private byte[] Integer(int length) => BigEndian(Number(8 * length), length);

    /// <summary>A signed number of any magnitude, often an extreme one.</summary>
    private long Number(int bits) => (random.Next(3) == 0
        ? OneOf(0, long.MinValue, long.MaxValue)
        : random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(bits)) >> (64 - bits);

    private byte[] Bytes(int count) => [.. Enumerable.Range(0, count).Select(_ => (byte)random.Next(256))];

    private T OneOf<T>(params T[] values) => values[random.Next(values.Length)];
}
