using System.Buffers;

namespace Coterie.Model.Types;

/// <summary>CQL <c>map</c>: entries sorted by their distinct keys. If not frozen, each entry is a separate cell.</summary>
public sealed class MapType(CqlType key, CqlType value, bool frozen) : CollectionType("map", [key, value], 0x0021, frozen)
{
    public CqlType Key { get; } = AsElement(key);

    public CqlType Value { get; } = AsElement(value);

    public override bool AllowedInKey => Frozen && Key.AllowedInKey && Value.AllowedInKey;

    public override bool HasNormalForm => true;

    internal override int Width => 2;

    public override CqlType AsFrozen() => Frozen ? this : new MapType(Key, Value, true);

    public override CqlType With(UserType changed) =>
        (Key.With(changed), Value.With(changed)) is var (key, value) && ReferenceEquals(key, Key) && ReferenceEquals(value, Value) ? this : new MapType(key, value, Frozen);

    public override void WriteOption(IBufferWriter<byte> destination)
    {
        base.WriteOption(destination);
        Key.WriteOption(destination);
        Value.WriteOption(destination);
    }

    public override void WriteNormal(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        var sorted = new NormalElements(Key);
        var reader = new CollectionReader(value, Width);
        while (reader.MoveNext())
        {
            var key = reader.Current;
            reader.MoveNext();
            var normalValue = new ArrayBufferWriter<byte>();
            Value.WriteNormal(reader.Current, normalValue);
            sorted.Put(key, normalValue.WrittenSpan);
        }

        var normal = new CollectionWriter(Width);
        foreach (var (key, mapped) in sorted.InOrder)
        {
            normal.Add(key);
            normal.Add(mapped);
        }

        normal.CopyTo(destination);
    }

    /// <param name="map">The serialized map.</param>
    /// <exception cref="MalformedDataException">The bytes are not a valid map.</exception>
    public bool TryGetValue(ReadOnlySpan<byte> map, scoped ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var reader = new CollectionReader(map, Width);
        while (reader.MoveNext())
        {
            var isSought = Key.CompareValues(reader.Current, key) == 0;
            reader.MoveNext();
            if (isSought)
            {
                value = reader.Current;
                return true;
            }
        }

        value = default;
        return false;
    }

    public override CqlType PartType(int index) => index % 2 == 0 ? Key : Value;
}
