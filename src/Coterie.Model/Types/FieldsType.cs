using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Keys;

namespace Coterie.Model.Types;

/// <summary>
/// The base of tuples and user-defined types, whose fields are typed and nullable. On the wire, each field has a length prefix (native
/// protocol v4 §6.21, §6.22). A value written before a field was added omits that field, which reads as null.
/// </summary>
/// <remarks>
/// Key encoding: <c>02</c> and the encoded value for a present field, <c>01</c> for a null before another field, and <c>00</c> when only
/// nulls remain. So null sorts first, and adding a field changes no key.
/// </remarks>
public abstract class FieldsType : CqlType
{
    private const byte End = 0;
    private const byte NullField = 1;
    private const byte Field = 2;

    /// <summary>The field types, in declaration order.</summary>
    public abstract ImmutableArray<CqlType> FieldTypes { get; }

    public override bool IsOftenLarge => true;

    /// <summary>An empty value means that all fields are null.</summary>
    public override bool AllowsEmpty => true;

    public override bool AllowedInKey => !IsMultiCell && FieldTypes.All(static type => type.AllowedInKey);

    /// <summary>Values need normalizing, because drivers may omit trailing fields.</summary>
    public override bool HasNormalForm => true;

    public override bool HasSpellings => FieldTypes.Any(static type => type.HasSpellings);

    public override FormatLevel LeastLevel => FieldTypes.Select(static type => type.LeastLevel).Append(new FormatLevel(4)).Max();

    public sealed override void Validate(ReadOnlySpan<byte> value)
    {
        var reader = new FieldsReader(value);
        foreach (var type in FieldTypes)
        {
            if (reader.TryNext(out var field))
            {
                type.Validate(field);
            }
        }

        if (reader.HasMore)
        {
            throw new MalformedDataException($"A value of type {CqlName} has more than {FieldTypes.Length} fields.");
        }
    }

    public sealed override void WriteNormal(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        var reader = new FieldsReader(value);
        var normal = new ArrayBufferWriter<byte>();
        foreach (var type in FieldTypes)
        {
            if (reader.TryNext(out var field))
            {
                normal.ResetWrittenCount();
                type.WriteNormal(field, normal);
                WriteField(destination, normal.WrittenSpan);
            }
            else
            {
                WriteNull(destination);
            }
        }
    }

    public sealed override int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Compare(left, right, values: false);

    public sealed override int CompareValues(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Compare(left, right, values: true);

    public sealed override void EncodeOrdered(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        Check.Request(AllowedInKey);
        var reader = new FieldsReader(value);
        var nulls = 0;
        foreach (var type in FieldTypes)
        {
            if (!reader.TryNext(out var field))
            {
                nulls++;
                continue;
            }

            for (; nulls > 0; nulls--)
            {
                destination.Write([NullField]);
            }

            destination.Write([Field]);
            OrderedValue.Write(type, field, destination);
        }

        destination.Write([End]);
    }

    public sealed override int DecodeOrdered(ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        var rest = source;
        var field = new ArrayBufferWriter<byte>();
        var (kind, before) = (NullField, Field);
        foreach (var type in FieldTypes)
        {
            if (kind != End)
            {
                (before, kind) = (kind, rest.IsEmpty ? throw Malformed() : rest[0]);
                rest = kind switch { End => rest, NullField or Field => rest[1..], _ => throw Malformed() };
            }

            if (kind == Field)
            {
                field.ResetWrittenCount();
                rest = rest[OrderedValue.Read(type, rest, field)..];
                WriteField(destination, field.WrittenSpan);
            }
            else
            {
                WriteNull(destination);
            }
        }

        // Reject trailing nulls: the encoder never writes them, so that each value has exactly one key.
        var endsInNull = kind == NullField || (kind == End && before == NullField && rest.Length < source.Length);
        return !rest.IsEmpty && rest[0] == End && !endsInNull ? source.Length - rest.Length + 1 : throw Malformed();
    }

    public static void WriteField(IBufferWriter<byte> destination, ReadOnlySpan<byte> value)
    {
        BinaryPrimitives.WriteInt32BigEndian(destination.GetSpan(sizeof(int)), value.Length);
        destination.Advance(sizeof(int));
        destination.Write(value);
    }

    public static void WriteNull(IBufferWriter<byte> destination) => destination.Write([0xFF, 0xFF, 0xFF, 0xFF]);

    /// <summary>The field types with the new definition of a user-defined type; null if none of them uses it.</summary>
    private protected ImmutableArray<CqlType>? FieldTypesWith(UserType changed)
    {
        ImmutableArray<CqlType> types = [.. FieldTypes.Select(type => type.With(changed))];
        return types.Zip(FieldTypes).All(static pair => ReferenceEquals(pair.First, pair.Second)) ? null : types;
    }

    private int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, bool values)
    {
        var leftReader = new FieldsReader(left);
        var rightReader = new FieldsReader(right);
        foreach (var type in FieldTypes)
        {
            var isInLeft = leftReader.TryNext(out var leftField);
            var isInRight = rightReader.TryNext(out var rightField);
            var order = !isInLeft || !isInRight ? isInLeft.CompareTo(isInRight)
                : values ? type.CompareValues(leftField, rightField)
                : type.Compare(leftField, rightField);
            if (order != 0)
            {
                return order;
            }
        }

        return 0;
    }

    private MalformedDataException Malformed() => new($"A value of type {CqlName} in a key has no end, or a field of no known kind.");
}
