using System.Buffers;

namespace Coterie.Model.Types;

/// <summary>CQL <c>set</c>: sorted distinct elements. If not frozen, each element is the key of a cell without a value.</summary>
public sealed class SetType(CqlType element, bool frozen) : CollectionType("set", [element], 0x0022, frozen)
{
    public CqlType Element { get; } = AsElement(element);

    public override bool AllowedInKey => Frozen && Element.AllowedInKey;

    public override bool HasNormalForm => true;

    internal override int Width => 1;

    public override CqlType AsFrozen() => Frozen ? this : new SetType(Element, true);

    public override CqlType With(UserType changed) => Element.With(changed) is var element && ReferenceEquals(element, Element) ? this : new SetType(element, Frozen);

    public override void WriteOption(IBufferWriter<byte> destination)
    {
        base.WriteOption(destination);
        Element.WriteOption(destination);
    }

    public override void WriteNormal(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        var sorted = new NormalElements(Element);
        var reader = new CollectionReader(value, Width);
        while (reader.MoveNext())
        {
            sorted.Put(reader.Current, []);
        }

        var normal = new CollectionWriter(Width);
        foreach (var (element, _) in sorted.InOrder)
        {
            normal.Add(element);
        }

        normal.CopyTo(destination);
    }

    public override CqlType PartType(int index) => Element;
}
