using Coterie.Model.Formats;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>
/// Creates, alters and drops a keyspace's user-defined types. Pure. Tables and types embed the types that they use, so all of them are
/// updated together. Types embedded in a change may be outdated, and are replaced with the current definitions.
/// </summary>
internal static class TypeChanges
{
    /// <returns>The updated keyspace or an error. The same keyspace and no error if there is nothing to do.</returns>
    public static (KeyspaceSchema Changed, string? Problem) Create(KeyspaceSchema keyspace, CreateType create)
    {
        var type = create.Type;
        if (keyspace.Types.ContainsKey(type.Name))
        {
            return (keyspace, create.IfNotExists ? null : $"A user type with name '{type.Name}' already exists");
        }

        if (keyspace.Types.Count >= Limits.TypesMax)
        {
            return (keyspace, $"Keyspace '{keyspace.Name}' has {Limits.TypesMax} user-defined types already, the most allowed");
        }

        var current = (UserType)Current(keyspace, type);
        return (SchemaNames.TypeProblem(type.Name) ?? ProblemOf(keyspace, current)) is { } problem
            ? (keyspace, problem)
            : (keyspace with { Types = keyspace.Types.Add(type.Name, current) }, null);
    }

    public static (KeyspaceSchema Changed, string? Problem) Alter(KeyspaceSchema keyspace, AlterType alter, FormatLevel level)
    {
        if (!keyspace.Types.TryGetValue(alter.Name, out var type))
        {
            return (keyspace, alter.IfExists ? null : Unknown(keyspace, alter.Name));
        }

        var (altered, problem) = alter.Alteration switch
        {
            AddField add => Add(keyspace, type, add with { Type = Current(keyspace, add.Type) }, level),
            RenameFields rename => Rename(type, rename),
            _ => (type, $"Unknown alteration {alter.Alteration.GetType().Name}"),
        };
        try
        {
            return problem is not null || ReferenceEquals(altered, type) ? (keyspace, problem) : With(keyspace, altered);
        }
        catch (MalformedDataException tooLarge)
        {
            // A vector limits the definition of its elements.
            return (keyspace, tooLarge.Message);
        }
    }

    public static (KeyspaceSchema Changed, string? Problem) Drop(KeyspaceSchema keyspace, DropType drop)
    {
        if (!keyspace.Types.ContainsKey(drop.Name))
        {
            return (keyspace, drop.IfExists ? null : Unknown(keyspace, drop.Name));
        }

        var users = keyspace.Types.Values.Where(type => type.Name != drop.Name && Uses(type, drop.Name)).Select(static type => type.Name)
            .Concat(keyspace.Tables.Values.Where(table => table.Columns.Any(column => Uses(column.Type, drop.Name))).Select(static table => table.Name)).ToList();
        return users.Count > 0
            ? (keyspace, $"Cannot drop user type '{keyspace.Name}.{drop.Name}' as it is still used by {string.Join(", ", users)}")
            : (keyspace with { Types = keyspace.Types.Remove(drop.Name) }, null);
    }

    /// <summary>Returns the table with the keyspace's current type definitions.</summary>
    public static TableSchema Current(KeyspaceSchema keyspace, TableSchema table) => keyspace.Types.Values.Aggregate(table, static (current, type) => current.With(type));

    /// <summary>Returns an error message if the table uses a type that does not exist; otherwise null.</summary>
    public static string? UnknownType(KeyspaceSchema keyspace, TableSchema table) =>
        table.Columns.Select(column => UnknownType(keyspace, column.Type)).FirstOrDefault(static problem => problem is not null);

    private static CqlType Current(KeyspaceSchema keyspace, CqlType type) => keyspace.Types.Values.Aggregate(type, static (current, one) => current.With(one));

    private static string? UnknownType(KeyspaceSchema keyspace, CqlType type) =>
        type.UserTypes.FirstOrDefault(one => one.Keyspace != keyspace.Name || !keyspace.Types.ContainsKey(one.Name)) is { } unknown ? Unknown(keyspace, unknown.Name) : null;

    private static (UserType Altered, string? Problem) Add(KeyspaceSchema keyspace, UserType type, AddField add, FormatLevel level)
    {
        if (type.IndexOf(add.Name) >= 0)
        {
            return (type, add.IfNotExists ? null : $"Cannot add field {Quoted.Of(add.Name)} to type {type.Name}: a field with name {Quoted.Of(add.Name)} already exists");
        }

        if (Uses(add.Type, type.Name))
        {
            return (type, $"Cannot add new field {Quoted.Of(add.Name)} of type {add.Type.CqlName} to user type {type.Name} as it would create a circular reference");
        }

        // A new field would change the partition key's bytes, and so its token.
        if (keyspace.Tables.Values.FirstOrDefault(table => table.PartitionKey.Any(column => Uses(column.Type, type.Name))) is { } keyed)
        {
            return (type, $"Cannot add new field {Quoted.Of(add.Name)} to user type {type.Name} as it is used in the partition key of table {keyed.Name}");
        }

        var fields = type.Fields.Add((add.Name, add.Type));
        var obstacle = level < ElementKeys.Since ? $"that needs format level {ElementKeys.Since}"
            : add.Type.AsFrozen().AllowedInKey ? null
            : "durations are not allowed there";

        // A dropped table keeps its keys for an undrop, but never prevents a change.
        var dropped = obstacle is null ? keyspace.Dropped.Values.Select(static one => one.Table) : [];
        var holder = keyspace.Tables.Values.Concat(dropped)
            .FirstOrDefault(table => table.Columns.Any(column => IsInElementKey(column.Type, type.Name)));
        if (holder is null)
        {
            return (type.WithFields(fields, frozen: false), null);
        }

        return obstacle is null
            ? (new UserType(type.Keyspace, type.Name, fields, frozen: false) { PinnedFields = type.KeyFields }, null)
            : (type, $"Cannot add new field {Quoted.Of(add.Name)} to user type {type.Name} "
                + $"as it is used in elements of a set or keys of a map of table {holder.Name}: {obstacle}");
    }

    private static bool IsInElementKey(CqlType column, string type) => ElementKeys.TypeIn(column) is { } key && Uses(key, type);

    private static (UserType Altered, string? Problem) Rename(UserType type, RenameFields rename)
    {
        // Names refer to the fields as they were before the statement, so that two fields can swap names.
        var fields = type.Fields;
        foreach (var (from, to) in rename.Names)
        {
            var at = type.Fields.Select(static field => field.Name).ToList().IndexOf(from);
            if (at < 0)
            {
                if (rename.IfExists)
                {
                    continue;
                }

                return (type, $"Unknown field {Quoted.Of(from)} in user type {type.Name}");
            }

            fields = fields.SetItem(at, (to, fields[at].Type));
        }

        return fields.SequenceEqual(type.Fields) ? (type, null) : (type.WithFields(fields, frozen: false), null);
    }

    private static (KeyspaceSchema Changed, string? Problem) With(KeyspaceSchema keyspace, UserType altered)
    {
        var changed = keyspace with
        {
            Types = keyspace.Types.SetItems(keyspace.Types.Select(pair => KeyValuePair.Create(pair.Key, (UserType)pair.Value.With(altered)))),
            Tables = keyspace.Tables.SetItems(keyspace.Tables.Select(pair => KeyValuePair.Create(pair.Key, pair.Value.With(altered)))),
        };
        var problem = changed.Types.Values.Select(type => ProblemOf(changed, type)).Concat(changed.Tables.Values.Select(SchemaRules.TableProblem)).FirstOrDefault(static one => one is not null);
        return problem is null ? (changed, null) : (keyspace, problem);
    }

    private static string? ProblemOf(KeyspaceSchema keyspace, UserType type)
    {
        if (type.Fields.Length > Limits.TypeFieldsMax)
        {
            return $"Type '{type.Name}' has {type.Fields.Length} fields; at most {Limits.TypeFieldsMax} are allowed";
        }

        if (type.Fields.GroupBy(static field => field.Name, StringComparer.Ordinal).FirstOrDefault(static group => group.Count() > 1) is { } twice)
        {
            return $"Duplicate field name {Quoted.Of(twice.Key)} in type '{type.Name}'";
        }

        return type.Fields.Any(static field => field.Name.Length > Limits.ColumnNameLengthMax) ? $"A field of type '{type.Name}' has a name of over {Limits.ColumnNameLengthMax} characters"
            : SchemaRules.TypeProblem(type) ?? type.FieldTypes.Select(field => UnknownType(keyspace, field)).FirstOrDefault(static problem => problem is not null);
    }

    private static bool Uses(CqlType type, string name) => type.UserTypes.Any(used => used.Name == name);

    private static string Unknown(KeyspaceSchema keyspace, string type) => $"Type '{keyspace.Name}.{Quoted.Of(type)}' does not exist";
}
