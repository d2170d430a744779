using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Wire;

namespace Coterie.Model.Types;

/// <summary>CQL <c>tuple</c>: unnamed fields. Always stored in one cell, whether or not it is declared frozen.</summary>
public sealed class TupleType(ImmutableArray<CqlType> fields) : FieldsType
{
    private readonly Lazy<string> _definition = new(() => $"frozen<tuple<{string.Join(", ", fields.Select(static type => type.Definition))}>>");

    public override ImmutableArray<CqlType> FieldTypes { get; } = fields;

    public override string CqlName { get; } = $"frozen<tuple<{string.Join(", ", fields.Select(static type => type.CqlName))}>>";

    public override string Definition => _definition.Value;

    public override long DefinitionLength { get; } = fields.Sum(static type => type.DefinitionLength + 2);

    public override ushort OptionId => 0x0031;

    public override CqlType With(UserType changed) => FieldTypesWith(changed) is { } types ? new TupleType(types) : this;

    public override IEnumerable<UserType> UserTypes => FieldTypes.SelectMany(static type => type.UserTypes);

    public override void WriteOption(IBufferWriter<byte> destination)
    {
        base.WriteOption(destination);
        destination.WriteUInt16((ushort)FieldTypes.Length);
        foreach (var type in FieldTypes)
        {
            type.WriteOption(destination);
        }
    }
}
