using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Keys;

namespace Coterie.Model.Types;

/// <summary>
/// The base of list, set and map types. Wire format (native protocol v4 §6.11 to §6.13): a 32-bit count, then each element with a 32-bit
/// length. Null elements are rejected, as in Cassandra. In a key, each element (or map key and value) is encoded separately, and 0x00 ends
/// the collection.
/// </summary>
public abstract class CollectionType : CqlType
{
    private readonly Lazy<string> _definition;

    private protected CollectionType(string name, ImmutableArray<CqlType> parts, ushort optionId, bool frozen)
    {
        CqlName = NameOf(name, parts.Select(static part => part.CqlName), frozen);
        DefinitionLength = CqlName.Length + parts.Sum(static part => part.DefinitionLength - part.CqlName.Length);
        _definition = new Lazy<string>(() => NameOf(name, parts.Select(static part => part.Definition), frozen));
        LeastLevel = parts.Max(static part => part.LeastLevel);
        OptionId = optionId;
        Frozen = frozen;
    }

    public bool Frozen { get; }

    public sealed override string CqlName { get; }

    public sealed override string Definition => _definition.Value;

    public sealed override long DefinitionLength { get; }

    public sealed override FormatLevel LeastLevel { get; }

    public sealed override ushort OptionId { get; }

    public sealed override bool IsMultiCell => !Frozen;

    public sealed override bool IsOftenLarge => true;

    public sealed override bool AllowsEmpty => false;

    public sealed override IEnumerable<UserType> UserTypes => Enumerable.Range(0, Width).SelectMany(part => PartType(part).UserTypes);

    /// <summary>The number of values per element: 2 for a map, otherwise 1.</summary>
    internal abstract int Width { get; }

    /// <summary>The type of the value at this index. In a map, keys and values alternate.</summary>
    public abstract CqlType PartType(int index);

    public sealed override void Validate(ReadOnlySpan<byte> value)
    {
        // Only a given value is limited. A stored collection can grow beyond that, and is read like any other.
        var reader = new CollectionReader(value, Width);
        if (reader.Count > Limits.CollectionElementsMax)
        {
            throw new MalformedDataException($"A collection of {value.Length} bytes cannot have {reader.Count} elements.");
        }

        for (var i = 0; reader.MoveNext(); i++)
        {
            PartType(i).Validate(reader.Current);
        }
    }

    public sealed override bool HasSpellings => PartType(0).HasSpellings || PartType(Width - 1).HasSpellings;

    public sealed override int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Compare(left, right, values: false);

    public sealed override int CompareValues(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Compare(left, right, values: true);

    private int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, bool values)
    {
        var leftReader = new CollectionReader(left, Width);
        var rightReader = new CollectionReader(right, Width);
        for (var i = 0; ; i++)
        {
            var more = leftReader.MoveNext();
            if (!rightReader.MoveNext() || !more)
            {
                return leftReader.Count.CompareTo(rightReader.Count);
            }

            var type = PartType(i);
            var order = values ? type.CompareValues(leftReader.Current, rightReader.Current) : type.Compare(leftReader.Current, rightReader.Current);
            if (order != 0)
            {
                return order;
            }
        }
    }

    public sealed override void EncodeOrdered(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        Check.Request(AllowedInKey);
        var reader = new CollectionReader(value, Width);
        for (var i = 0; reader.MoveNext(); i++)
        {
            OrderedValue.Write(PartType(i), reader.Current, destination);
        }

        destination.Write([OrderedValue.End]);
    }

    public sealed override int DecodeOrdered(ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        var parts = new CollectionWriter(Width);
        var rest = source;
        for (var i = 0; ; i++)
        {
            if (i % Width == 0 && !rest.IsEmpty && rest[0] == OrderedValue.End)
            {
                parts.CopyTo(destination);
                return source.Length - rest.Length + 1;
            }

            rest = rest[OrderedValue.Read(PartType(i), rest, parts.Next())..];
            parts.End();
        }
    }

    private static string NameOf(string name, IEnumerable<string> parts, bool frozen) =>
        frozen ? $"frozen<{name}<{string.Join(", ", parts)}>>" : $"{name}<{string.Join(", ", parts)}>";

    /// <summary>Checks that a nested type is frozen: an element is a single cell, so it cannot contain cells.</summary>
    private protected static CqlType AsElement(CqlType type)
    {
        Check.Request(!type.IsMultiCell, $"{type.CqlName} inside a collection is not frozen");
        return type;
    }
}
