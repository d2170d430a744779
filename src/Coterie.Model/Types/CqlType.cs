using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Formats;

namespace Coterie.Model.Types;

/// <summary>
/// A CQL type. Values are always held in their wire serialization (native protocol v4 §6), so the bytes stored are those that the client
/// sent. Null is not a value: callers represent it as absence.
/// </summary>
public abstract class CqlType : IEquatable<CqlType>
{
    /// <summary>The name as CQL writes it: <c>int</c>, <c>frozen&lt;list&lt;text&gt;&gt;</c>.</summary>
    public abstract string CqlName { get; }

    /// <summary>
    /// Like <see cref="CqlName"/>, but with the fields of user-defined types spelled out. It defines type equality and is stored in the
    /// metadata.
    /// </summary>
    public virtual string Definition => CqlName;

    /// <summary>The length of <see cref="Definition"/>, computed without building the text, which nested types can make huge.</summary>
    public virtual long DefinitionLength => CqlName.Length;

    /// <summary>The lowest format level at which a column may have this type.</summary>
    public virtual FormatLevel LeastLevel => FormatLevel.Zero;

    /// <summary>The id of the type's [option] (native protocol v4 §4.2.5.2).</summary>
    public abstract ushort OptionId { get; }

    /// <summary>Appends the type's [option]: its id and, for collections, the options of the element types.</summary>
    public virtual void WriteOption(IBufferWriter<byte> destination)
    {
        BinaryPrimitives.WriteUInt16BigEndian(destination.GetSpan(sizeof(ushort)), OptionId);
        destination.Advance(sizeof(ushort));
    }

    /// <summary>True for a list, set, map or user-defined type that is not frozen: its elements or fields are cells of their own.</summary>
    public virtual bool IsMultiCell => false;

    /// <summary>Returns the frozen (single-cell) form of the type, which is used to compare values; itself if already frozen.</summary>
    public virtual CqlType AsFrozen() => this;

    /// <summary>Returns the type with every use of the given user-defined type replaced by its new definition.</summary>
    public virtual CqlType With(UserType changed) => this;

    /// <summary>Returns the type with its user-defined types moved to another keyspace.</summary>
    public CqlType In(string keyspace) => UserTypes.Any() ? CqlTypeParser.Parse(Definition, keyspace) : this;

    /// <summary>Every occurrence of a user-defined type in this type, including itself.</summary>
    public virtual IEnumerable<UserType> UserTypes => [];

    /// <summary>Whether values of this type are often much larger than those of other types.</summary>
    public virtual bool IsOftenLarge => false;

    /// <summary>Whether a key column may be of this type: not a duration, which has no order, and not a collection that is not frozen.</summary>
    public virtual bool AllowedInKey => true;

    /// <summary>
    /// Whether values need <see cref="Normalize"/> before they are stored or compared, so that equal values have equal bytes. True for
    /// types with a set or map, whose elements may arrive unsorted or repeated, and for booleans, where any non-zero byte is true.
    /// </summary>
    public virtual bool HasNormalForm => false;

    /// <summary>Appends the value in canonical form: sets and maps sorted without duplicates, true as 1, anything else unchanged.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a value of this type.</exception>
    public virtual void WriteNormal(ReadOnlySpan<byte> value, IBufferWriter<byte> destination) => destination.Write(value);

    /// <summary>Returns the value in canonical form, as <see cref="WriteNormal"/> writes it.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a value of this type.</exception>
    public virtual ReadOnlySpan<byte> Normalize(ReadOnlySpan<byte> value)
    {
        var normal = new ArrayBufferWriter<byte>(Math.Max(value.Length, 1));
        WriteNormal(value, normal);
        return normal.WrittenSpan;
    }

    /// <summary>Whether zero bytes are a valid value: true for text and blob and, for legacy reasons, for fixed-size types.</summary>
    public abstract bool AllowsEmpty { get; }

    /// <summary>Checks that the bytes are a value of this type.</summary>
    /// <exception cref="MalformedDataException">The value is invalid; the message gives the reason and the type.</exception>
    public abstract void Validate(ReadOnlySpan<byte> value);

    /// <summary>Compares valid values (<see cref="Validate"/>) in clustering and ORDER BY order, empty values first.</summary>
    public abstract int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right);

    /// <summary>
    /// Compares values for CQL operators. Unlike in <see cref="Compare"/>, the decimals 1.0 and 1.00 are equal, although they are distinct
    /// keys.
    /// </summary>
    public virtual int CompareValues(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => Compare(left, right);

    /// <summary>Whether values equal by <see cref="CompareValues"/> can differ by <see cref="Compare"/>, like 1.0 and 1.00.</summary>
    public virtual bool HasSpellings => SpellingBytes > 0;

    /// <summary>The number of bytes at the end of the output of <see cref="EncodeOrdered"/> that only distinguish forms of the same value, such as 1.0 and
    /// 1.00. Since these bytes come last, all forms of a value sort next to each other.</summary>
    public virtual int SpellingBytes => 0;

    /// <summary>
    /// Writes the value as self-delimiting bytes whose unsigned lexicographic order is the order of <see cref="Compare"/>.
    /// No encoding is a prefix of another value's. Only for values that passed <see cref="Validate"/>, are not empty (unless text or blob)
    /// and are normal (<see cref="WriteNormal"/>); only for types <see cref="AllowedInKey"/>. See <see cref="Keys.OrderedBytes"/> for the building blocks.
    /// </summary>
    public abstract void EncodeOrdered(ReadOnlySpan<byte> value, IBufferWriter<byte> destination);

    /// <summary>
    /// Decodes the output of <see cref="EncodeOrdered"/>, appends the wire value and returns the number of bytes read. It checks only the
    /// encoding, so the value may still fail <see cref="Validate"/>.
    /// </summary>
    /// <exception cref="MalformedDataException">The bytes are not a valid ordered encoding.</exception>
    public abstract int DecodeOrdered(ReadOnlySpan<byte> source, IBufferWriter<byte> destination);

    public bool Equals(CqlType? other) => other is not null && Definition == other.Definition;

    public sealed override bool Equals(object? obj) => Equals(obj as CqlType);

    public sealed override int GetHashCode() => CqlName.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => CqlName;
}
