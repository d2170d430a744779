using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata.Drops;

/// <summary>Checks a table being undropped or restored against its keyspace's user-defined types, which may have changed. Pure.</summary>
public static class DroppedTypes
{
    /// <summary>Returns why the table's rows cannot be read with the keyspace's types, including nested ones; null if they can.</summary>
    public static string? Problem(KeyspaceSchema keyspace, TableSchema table)
    {
        foreach (var column in table.Columns)
        {
            var isKey = column.Kind == ColumnKind.PartitionKey;
            foreach (var type in column.Type.UserTypes)
            {
                if (!keyspace.Types.TryGetValue(type.Name, out var now))
                {
                    return $"Its column {Quoted.Of(column.Name)} is of the type {CqlText.Name(type.Name)}, which was dropped. "
                        + $"Create it again first: CREATE TYPE {keyspace.Name}.{CqlText.Name(type.Name)} ({FieldsOf(type)})";
                }

                if (!Reads(now, type, isKey))
                {
                    return $"Its column {Quoted.Of(column.Name)} is of the type {CqlText.Name(type.Name)}, which has changed since. The rows were written with ({FieldsOf(type)})";
                }

                if (now.KeyFields != type.KeyFields && TypeChanges.IsInElementKey(column.Type, type.Name))
                {
                    return $"Its column {Quoted.Of(column.Name)} is of the type {CqlText.Name(type.Name)}, which has changed since. "
                        + $"The rows were written with ({FieldsOf(type)}), and its elements are matched by {type.KeyFields} "
                        + $"or more fields, not by {now.KeyFields}";
                }
            }
        }

        return null;
    }

    /// <summary>Whether the current type can read values of the old type. Only appended fields are allowed, and none if the type is in a key.</summary>
    private static bool Reads(UserType now, UserType then, bool inKey) =>
        (inKey ? now.Fields.Length == then.Fields.Length : now.Fields.Length >= then.Fields.Length)
        && then.FieldTypes.Zip(now.FieldTypes).All(static pair => pair.First.AsFrozen().CqlName == pair.Second.AsFrozen().CqlName);

    private static string FieldsOf(UserType type) => string.Join(", ", type.Fields.Select(static field => $"{CqlText.Name(field.Name)} {field.Type.CqlName}"));
}
