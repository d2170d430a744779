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
            }
        }

        return null;
    }

    /// <summary>Like <see cref="Problem"/>, for rows that are not rewritten, and so keep their <see cref="ElementKeys"/>.</summary>
    public static string? ProblemInPlace(KeyspaceSchema keyspace, TableSchema table) => Problem(keyspace, table) ?? (
        from column in table.Columns
        from type in ElementKeys.TypeIn(column.Type)?.UserTypes ?? []
        where keyspace.Types[type.Name].KeyFields != type.KeyFields
        select $"Its column {Quoted.Of(column.Name)} is of the type {CqlText.Name(type.Name)}, which is now stored differently in sets "
            + $"and maps. Drop the type, create it with the first {type.KeyFields} of the fields ({FieldsOf(type)}), "
            + "and add any others with ALTER TYPE").FirstOrDefault();

    /// <summary>Whether the current type can read values of the old type. Only appended fields are allowed, and none if the type is in a key.</summary>
    private static bool Reads(UserType now, UserType then, bool inKey) =>
        (inKey ? now.Fields.Length == then.Fields.Length : now.Fields.Length >= then.Fields.Length)
        && then.FieldTypes.Zip(now.FieldTypes).All(static pair => pair.First.AsFrozen().CqlName == pair.Second.AsFrozen().CqlName);

    private static string FieldsOf(UserType type) => string.Join(", ", type.Fields.Select(static field => $"{CqlText.Name(field.Name)} {field.Type.CqlName}"));
}
