using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds CREATE, ALTER and DROP TYPE to metadata changes. Whether the type exists or is in use is checked when the change is applied.</summary>
internal static class UserTypeBinder
{
    public static SchemaPlan Bind(CreateTypeStatement create, Scope scope)
    {
        var keyspace = SchemaBinder.WritableKeyspace(create.Name, scope);
        var types = scope.TypesOf(keyspace);
        var type = new UserType(keyspace, create.Name.Name, [.. create.Fields.Select(field => (field.Name, Field(field.Type, types)))], frozen: false);
        return Plan(new CreateType(TypeBinder.Storable(type), create.IfNotExists), "CREATED", keyspace, create.Name.Name);
    }

    public static SchemaPlan Bind(AlterTypeStatement alter, Scope scope)
    {
        var keyspace = SchemaBinder.WritableKeyspace(alter.Name, scope);
        TypeAlteration alteration = alter.Alteration switch
        {
            AddFieldSyntax add => new AddField(add.Field.Name, Field(add.Field.Type, scope.TypesOf(keyspace)), add.IfNotExists),
            RenameFieldsSyntax rename => new RenameFields(rename.Names, rename.IfExists),
            _ => throw new CqlInvalidException("The alteration is not supported"),
        };
        var change = new AlterType(keyspace, alter.Name.Name, alter.IfExists, alteration);
        return TypeNesting.Problem(scope.Metadata, change) is { } problem
            ? throw new CqlInvalidException(problem)
            : Plan(change, "UPDATED", keyspace, alter.Name.Name);
    }

    public static SchemaPlan Bind(DropTypeStatement drop, Scope scope)
    {
        var keyspace = SchemaBinder.WritableKeyspace(drop.Name, scope);
        return Plan(new DropType(keyspace, drop.Name.Name, drop.IfExists), "DROPPED", keyspace, drop.Name.Name);
    }

    private static CqlType Field(TypeSyntax syntax, TypeBinder types) => types.Bind(syntax) is var type && type is UserType { Frozen: false }
        ? throw new CqlInvalidException($"A user type cannot contain non-frozen UDTs: {type.CqlName}")
        : type.Equals(NativeType.Counter) ? throw new CqlInvalidException("A user type cannot contain counters")
        : TypeBinder.Storable(type);

    private static SchemaPlan Plan(MetadataChange change, string changeType, string keyspace, string name) => new()
    {
        Change = change,
        ChangeType = changeType,
        Keyspace = keyspace,
        Type = name,
        Table = null,
        Markers = [],
        PartitionKeyMarkers = [],
    };
}
