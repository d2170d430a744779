using System.Collections.Immutable;
using System.Text;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Resolves type names within one keyspace.</summary>
internal sealed class TypeBinder(string keyspace, ImmutableSortedDictionary<string, UserType> types)
{
    /// <exception cref="CqlInvalidException">The type is unknown or unsupported; the message names it.</exception>
    public CqlType Bind(TypeSyntax type)
    {
        try
        {
            var written = new StringBuilder();
            Write(type, written, holder: null);
            var bound = CqlTypeParser.Parse(written.ToString());
            RefuseDurationsWithOrder(bound);
            return bound;
        }
        catch (MalformedDataException malformed)
        {
            throw new CqlInvalidException(malformed.Message);
        }
    }

    /// <summary>Binds a column's type. Cells cannot be nested, so a non-frozen UDT cannot have multi-cell fields.</summary>
    public CqlType BindOfColumn(ColumnSyntax column) => Bind(column.Type) is var type && type is UserType { Frozen: false } user && user.FieldTypes.Any(static field => field.IsMultiCell)
        ? throw new CqlInvalidException($"Non-frozen UDTs with nested non-frozen collections are not supported for column {column.Name}")
        : Storable(type);

    /// <exception cref="CqlInvalidException">The type is nested too deeply for the schema.</exception>
    public static T Storable<T>(T type)
        where T : CqlType => TypeNesting.Problem(type) is { } problem ? throw new CqlInvalidException(problem) : type;

    /// <summary>Rejects durations as set elements and map keys, because they have no order.</summary>
    private static void RefuseDurationsWithOrder(CqlType type)
    {
        switch (type)
        {
            case SetType { Element.AllowedInKey: false }:
                throw new CqlInvalidException($"Durations are not allowed inside sets: {type.CqlName}");
            case MapType { Key.AllowedInKey: false }:
                throw new CqlInvalidException($"Durations are not allowed as map keys: {type.CqlName}");
            case ListType list:
                RefuseDurationsWithOrder(list.Element);
                break;
            case MapType map:
                RefuseDurationsWithOrder(map.Value);
                break;
        }
    }

    /// <summary>Writes the type as text, with user-defined types expanded to their definitions.</summary>
    /// <param name="holder">The name of the enclosing type; null at the top level.</param>
    private void Write(TypeSyntax type, StringBuilder written, string? holder)
    {
        if (holder is not null && type.Name == "counter" && !type.IsQuoted)
        {
            throw new CqlInvalidException($"Counters are not allowed inside other types: {holder}<counter>");
        }

        if (type.IsQuoted || (type.Parameters.IsEmpty && CqlTypeParser.FindNative(type.Name) is null && !type.Name.All(char.IsAsciiDigit)))
        {
            written.Append(Find(type).Definition);
        }
        else
        {
            written.Append(type.Name);
            for (var i = 0; i < type.Parameters.Length; i++)
            {
                written.Append(i == 0 ? '<' : ',');
                Write(type.Parameters[i], written, type.Name);
            }

            written.Append(type.Parameters.IsEmpty ? "" : ">");
        }

        if (written.Length > Limits.TypeDefinitionLengthMax)
        {
            throw new CqlInvalidException($"The type {type.Name}, with all types that it uses, takes more than {Limits.TypeDefinitionLengthMax} characters");
        }
    }

    private UserType Find(TypeSyntax type) =>
        type.Keyspace is { } other && other != keyspace ? throw new CqlInvalidException(
            $"Statement on keyspace {keyspace} cannot refer to a user type in keyspace {other}; "
            + "user types can only be used in the keyspace they are defined in")
        : types.GetValueOrDefault(type.Name) ?? throw CqlInvalidException.UnknownName($"Unknown type {keyspace}.{Quoted.Of(type.Name)}");
}
