using System.Buffers;

namespace Coterie.Model.Types;

/// <summary>CQL <c>list</c>: elements in client-given order. If not frozen, each element is a cell with a time-based key.</summary>
public sealed class ListType(CqlType element, bool frozen) : CollectionType("list", [element], 0x0020, frozen)
{
    public CqlType Element { get; } = AsElement(element);

    public override bool AllowedInKey => Frozen && Element.AllowedInKey;

    public override bool HasNormalForm => Element.HasNormalForm;

    internal override int Width => 1;

    public override CqlType AsFrozen() => Frozen ? this : new ListType(Element, true);

    public override CqlType With(UserType changed) => Element.With(changed) is var element && ReferenceEquals(element, Element) ? this : new ListType(element, Frozen);

    public override void WriteOption(IBufferWriter<byte> destination)
    {
        base.WriteOption(destination);
        Element.WriteOption(destination);
    }

    public override void WriteNormal(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        var normal = new CollectionWriter(Width);
        var reader = new CollectionReader(value, Width);
        while (reader.MoveNext())
        {
            Element.WriteNormal(reader.Current, normal.Next());
            normal.End();
        }

        normal.CopyTo(destination);
    }

    public override CqlType PartType(int index) => Element;
}
