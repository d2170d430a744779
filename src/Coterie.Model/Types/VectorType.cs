using System.Buffers;
using System.Globalization;
using System.Text;
using Coterie.Model.Formats;
using Coterie.Model.Keys;
using Coterie.Model.Wire;

namespace Coterie.Model.Types;

/// <summary>
/// CQL <c>vector&lt;float, 3&gt;</c>: a fixed number of non-null elements of one type. They are serialized in sequence, with a length
/// prefix if the type has no fixed length. Protocol v4 sends it to drivers as a custom type, by class name.
/// </summary>
public sealed class VectorType : CqlType
{
    /// <summary>The maximum number of dimensions, as in Cassandra.</summary>
    public const int DimensionsMax = 8192;

    /// <summary>The maximum length of the type's definition. It keeps the class name sent to drivers, which is a few times longer, under 64 KB.</summary>
    private const int DefinitionLengthMax = 8_000;

    public VectorType(CqlType element, int dimensions)
    {
        Element = element;
        Dimensions = dimensions is > 0 and <= DimensionsMax ? dimensions : throw new MalformedDataException($"A vector has 1 to {DimensionsMax} dimensions, not {dimensions}.");
        ElementLength = LengthOf(element);
        if (element.DefinitionLength > DefinitionLengthMax || (long)ElementLength * dimensions > Limits.MutationBytesMax)
        {
            throw new MalformedDataException($"A vector of {dimensions} times {Quoted.Of(element.CqlName)} is too large.");
        }

        CqlName = string.Create(CultureInfo.InvariantCulture, $"vector<{element.CqlName}, {dimensions}>");
    }

    public CqlType Element { get; }

    public int Dimensions { get; }

    /// <summary>The fixed length of each element in bytes; 0 if elements have a length prefix.</summary>
    public int ElementLength { get; }

    public override string CqlName { get; }

    public override string Definition => string.Create(CultureInfo.InvariantCulture, $"vector<{Element.Definition}, {Dimensions}>");

    public override long DefinitionLength => CqlName.Length + Element.DefinitionLength - Element.CqlName.Length;

    public override ushort OptionId => 0;

    public override bool IsOftenLarge => true;

    public override bool AllowsEmpty => false;

    public override bool AllowedInKey => Element.AllowedInKey;

    public override bool HasNormalForm => Element.HasNormalForm;

    public override bool HasSpellings => Element.HasSpellings;

    public override FormatLevel LeastLevel => new[] { Element.LeastLevel, new(4) }.Max();

    public override IEnumerable<UserType> UserTypes => Element.UserTypes;

    public override CqlType With(UserType changed) => Element.With(changed) is var element && ReferenceEquals(element, Element) ? this : new VectorType(element, Dimensions);

    public override void WriteOption(IBufferWriter<byte> destination)
    {
        base.WriteOption(destination);
        var name = Encoding.ASCII.GetBytes(MarshalNames.Of(this));
        destination.WriteUInt16((ushort)name.Length);
        destination.Write(name);
    }

    /// <summary>The elements of a value, in their order.</summary>
    public VectorReader Read(ReadOnlySpan<byte> value) => new(value, ElementLength, Dimensions);

    /// <summary>Appends the next element of a value.</summary>
    public void WriteElement(IBufferWriter<byte> destination, ReadOnlySpan<byte> element)
    {
        if (ElementLength == 0)
        {
            Vint.Write(destination, (ulong)element.Length);
        }

        destination.Write(element);
    }

    public override void Validate(ReadOnlySpan<byte> value)
    {
        var reader = Read(value);
        while (reader.MoveNext())
        {
            Element.Validate(reader.Current);
        }
    }

    public override void WriteNormal(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        var normal = new ArrayBufferWriter<byte>();
        var reader = Read(value);
        while (reader.MoveNext())
        {
            normal.ResetWrittenCount();
            Element.WriteNormal(reader.Current, normal);
            WriteElement(destination, normal.WrittenSpan);
        }
    }

    public override int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Compare(left, right, values: false);

    public override int CompareValues(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Compare(left, right, values: true);

    public override void EncodeOrdered(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        Check.Request(AllowedInKey);
        var reader = Read(value);
        while (reader.MoveNext())
        {
            if (ElementLength > 0)
            {
                Element.EncodeOrdered(reader.Current, destination);
            }
            else
            {
                OrderedValue.Write(Element, reader.Current, destination);
            }
        }
    }

    public override int DecodeOrdered(ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        var (read, element) = (0, new ArrayBufferWriter<byte>());
        for (var i = 0; i < Dimensions; i++)
        {
            element.ResetWrittenCount();
            read += ElementLength > 0 ? Element.DecodeOrdered(source[read..], element) : OrderedValue.Read(Element, source[read..], element);
            WriteElement(destination, element.WrittenSpan);
        }

        return read;
    }

    private int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, bool values)
    {
        var leftReader = Read(left);
        var rightReader = Read(right);
        while (leftReader.MoveNext() && rightReader.MoveNext())
        {
            var order = values ? Element.CompareValues(leftReader.Current, rightReader.Current) : Element.Compare(leftReader.Current, rightReader.Current);
            if (order != 0)
            {
                return order;
            }
        }

        return 0;
    }

    /// <summary>The type's length as a vector element, or 0 if it gets a length prefix. As in Cassandra, some fixed-size types get a prefix.</summary>
    private static int LengthOf(CqlType type) => type switch
    {
        VectorType vector => vector.ElementLength * vector.Dimensions,
        _ => type.CqlName switch
        {
            "boolean" => 1,
            "int" or "float" => sizeof(int),
            "bigint" or "double" or "timestamp" => sizeof(long),
            "uuid" or "timeuuid" => 16,
            _ => 0,
        },
    };
}
