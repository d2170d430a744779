using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Coterie.Model.Formats;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Model.Types;

/// <summary>
/// A user-defined type. If not frozen, each field is a separate cell, keyed by its 2-byte index. Fields can be appended or renamed but
/// never removed, so an index never changes its meaning.
/// </summary>
public sealed class UserType : FieldsType
{
    private readonly Lazy<string> _definition;

    public UserType(string keyspace, string name, ImmutableArray<(string Name, CqlType Type)> fields, bool frozen)
    {
        Keyspace = keyspace;
        Name = name;
        Fields = fields;
        Frozen = frozen;
        FieldTypes = [.. fields.Select(static field => field.Type)];
        CqlName = frozen ? $"frozen<{CqlText.Name(name)}>" : CqlText.Name(name);
        DefinitionLength = fields.Sum(static field => field.Name.Length + field.Type.DefinitionLength + 5);
        _definition = new Lazy<string>(Define);
    }

    public string Keyspace { get; }

    public string Name { get; }

    public ImmutableArray<(string Name, CqlType Type)> Fields { get; }

    public bool Frozen { get; }

    /// <summary>The number of fields before the first that was added while a set or a map had the type in its keys; else null.</summary>
    /// <remarks>It never changes once it is set, because stored <see cref="ElementKeys"/> depend on it.</remarks>
    public int? PinnedFields { get; init; }

    /// <summary>The number of fields that an element's key contains even if they are null.</summary>
    public int KeyFields => PinnedFields ?? Fields.Length;

    public override FormatLevel LeastLevel => PinnedFields is null ? base.LeastLevel : ElementKeys.Since;

    public override ImmutableArray<CqlType> FieldTypes { get; }

    public override string CqlName { get; }

    public override string Definition => _definition.Value;

    public override long DefinitionLength { get; }

    public override ushort OptionId => 0x0030;

    public override bool IsMultiCell => !Frozen;

    /// <summary>The index of the named field; −1 if there is none.</summary>
    public int IndexOf(string field)
    {
        for (var i = 0; i < Fields.Length; i++)
        {
            if (Fields[i].Name == field)
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Freezes the type and all types nested in it.</summary>
    public override CqlType AsFrozen() =>
        Frozen ? this : WithFields([.. Fields.Select(static field => (field.Name, field.Type.AsFrozen()))], frozen: true);

    public UserType WithFields(ImmutableArray<(string Name, CqlType Type)> fields, bool frozen) =>
        new(Keyspace, Name, fields, frozen) { PinnedFields = PinnedFields };

    public override CqlType With(UserType changed)
    {
        if (changed.Name == Name && changed.Keyspace == Keyspace)
        {
            return Frozen ? changed.AsFrozen() : changed;
        }

        return FieldTypesWith(changed) is { } types ? WithFields([.. Fields.Select(static field => field.Name).Zip(types)], Frozen) : this;
    }

    public override IEnumerable<UserType> UserTypes => FieldTypes.SelectMany(static type => type.UserTypes).Prepend(this);

    public override void WriteOption(IBufferWriter<byte> destination)
    {
        base.WriteOption(destination);
        WriteText(destination, Keyspace);
        WriteText(destination, Name);
        destination.WriteUInt16((ushort)Fields.Length);
        foreach (var (name, type) in Fields)
        {
            WriteText(destination, name);
            type.WriteOption(destination);
        }
    }

    private string Define()
    {
        var fields = Fields.Select((field, place) =>
            $"{(place == 0 ? "" : place == PinnedFields ? "; " : ", ")}{CqlText.QuotedName(field.Name)} {field.Type.Definition}");
        var definition = $"{Keyspace}.{CqlText.QuotedName(Name)}{{{string.Concat(fields)}}}";
        return Frozen ? $"frozen<{definition}>" : definition;
    }

    /// <summary>Writes a native protocol [string].</summary>
    private static void WriteText(IBufferWriter<byte> destination, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        destination.WriteUInt16((ushort)bytes.Length);
        destination.Write(bytes);
    }
}
