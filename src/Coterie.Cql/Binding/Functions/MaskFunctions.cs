using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>The data masking functions (<c>mask_*</c>), which hide all or part of a value.</summary>
internal static class MaskFunctions
{
    private const string Stars = "****";

    public static BoundTerm? TryBind(FunctionArguments arguments)
    {
        if (arguments.Name is not ("mask_null" or "mask_default" or "mask_replace" or "mask_inner" or "mask_outer" or "mask_hash"))
        {
            return null;
        }

        if (arguments.Name is "mask_inner" or "mask_outer")
        {
            return BindPart(arguments, inner: arguments.Name == "mask_inner");
        }

        if (arguments.Name == "mask_hash")
        {
            return BindHash(arguments);
        }

        arguments.Require(arguments.Name == "mask_replace" ? 2 : 1);
        var value = arguments.Infer(0);
        return arguments.Name switch
        {
            "mask_null" => arguments.Compute(value.Type, [value], static _ => null),
            "mask_default" => new ConstantTerm(value.Type, Default(value.Type)),
            _ => arguments.As(1, value.Type),
        };
    }

    /// <summary>Binds <c>mask_hash(value[, algorithm])</c>. The algorithm has its Java name, and defaults to SHA-256.</summary>
    private static ComputedTerm BindHash(FunctionArguments arguments)
    {
        if (arguments.Count is < 1 or > 2)
        {
            arguments.Require(1);
        }

        var algorithm = arguments.Count == 2 ? arguments.As(1, NativeType.Text) : new ConstantTerm(NativeType.Text, null);
        return arguments.Compute(NativeType.Blob, [arguments.Infer(0), algorithm],
            static values => values[0] is { } value ? Hash(value, values[1] is { } name ? Encoding.UTF8.GetString(name) : "SHA-256") : null,
            takesNull: true);
    }

    private static byte[] Hash(byte[] value, string algorithm)
    {
        var name = algorithm.ToUpperInvariant() switch
        {
            "MD5" => HashAlgorithmName.MD5,
            "SHA" or "SHA1" or "SHA-1" => HashAlgorithmName.SHA1,
            "SHA256" or "SHA-256" => HashAlgorithmName.SHA256,
            "SHA384" or "SHA-384" => HashAlgorithmName.SHA384,
            "SHA512" or "SHA-512" => HashAlgorithmName.SHA512,
            _ => throw new CqlInvalidException($"Hash algorithm not found: {Quoted.Of(algorithm)}"),
        };
        return CryptographicOperations.HashData(name, value);
    }

    /// <summary>Binds mask_inner and mask_outer: (text, prefix length, suffix length[, padding character]).</summary>
    private static ComputedTerm BindPart(FunctionArguments arguments, bool inner)
    {
        if (arguments.Count is < 3 or > 4)
        {
            arguments.Require(3);
        }

        var text = arguments.Infer(0);
        if (!text.Type.Equals(NativeType.Text) && !text.Type.Equals(NativeType.Ascii))
        {
            throw arguments.Wrong(text);
        }

        var letter = arguments.Count == 4 ? arguments.As(3, NativeType.Text) : new ConstantTerm(NativeType.Text, "*"u8.ToArray());
        return arguments.Compute(
            text.Type,
            [text, arguments.As(1, NativeType.Int), arguments.As(2, NativeType.Int), letter],
            values => values[0] is null ? null : Mask(Encoding.UTF8.GetString(values[0]!), Number(values[1]), Number(values[2]), Encoding.UTF8.GetString(values[3] ?? "*"u8.ToArray()), inner),
            takesNull: true);
    }

    private static byte[] Mask(string text, int begin, int end, string letter, bool inner)
    {
        if (letter.Length != 1)
        {
            throw new CqlInvalidException($"The padding should be a single character, but '{Quoted.Of(letter)}' has {letter.Length}");
        }

        var masked = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            var isOuter = i < begin || i >= text.Length - end;
            masked.Append(isOuter == inner ? text[i] : letter[0]);
        }

        return Encoding.UTF8.GetBytes(masked.ToString());
    }

    private static int Number(byte[]? value) => value is null ? 0 : Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(value));

    private static byte[] Default(CqlType type) => type.CqlName switch
    {
        "text" or "ascii" => Encoding.ASCII.GetBytes(Stars),
        "blob" => [],
        "boolean" or "tinyint" => [0],
        "smallint" => [0, 0],
        "int" or "float" => new byte[sizeof(int)],
        "date" => [0x80, 0, 0, 0],
        "varint" => [0],
        "decimal" => new byte[sizeof(int) + 1],
        "inet" => new byte[4],
        "uuid" => new byte[16],
        "timeuuid" => TimeUuids.Bound(0, max: false),
        "duration" => new byte[3],
        _ => type switch
        {
            CollectionType => new byte[sizeof(int)],
            VectorType vector => Elements(vector),
            FieldsType fields => Fields(fields),
            _ => new byte[sizeof(long)],
        },
    };

    private static byte[] Elements(VectorType type)
    {
        var (elements, element) = (new ArrayBufferWriter<byte>(), Default(type.Element));
        for (var i = 0; i < type.Dimensions; i++)
        {
            type.WriteElement(elements, element);
        }

        return elements.WrittenSpan.ToArray();
    }

    private static byte[] Fields(FieldsType type)
    {
        var fields = new ArrayBufferWriter<byte>();
        foreach (var field in type.FieldTypes)
        {
            FieldsType.WriteField(fields, Default(field));
        }

        return fields.WrittenSpan.ToArray();
    }
}
