using Coterie.Model.Formats;

namespace Coterie.Model.Metadata;

/// <summary>
/// Validates schema names. As in Cassandra, all but type names are limited to letters, digits and underscores. Each rule returns an error
/// message, or null.
/// </summary>
public static class SchemaNames
{
    public static string? KeyspaceProblem(string name) => Problem("Keyspace", name, Limits.SchemaNameLengthMax);

    /// <param name="level">The cluster's format level, which sets the length limit: older nodes would reject a longer name.</param>
    public static string? TableProblem(string name, FormatLevel level) =>
        Problem("Table", name, level >= AlterTable.Since ? Limits.TableNameLengthMax : Limits.SchemaNameLengthMax);

    public static string? TypeProblem(string name) => name.Length is > 0 and <= Limits.ColumnNameLengthMax
        ? null
        : $"The name of a type has 1 to {Limits.ColumnNameLengthMax} characters, not {name.Length}";

    public static string? IndexProblem(string name) => Problem("Index", name, Limits.IndexNameLengthMax);

    private static string? Problem(string what, string name, int lengthMax) =>
        name.Length > 0 && name.Length <= lengthMax && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_')
            ? null
            : $"{what} name '{Quoted.Of(name)}' is not 1 to {lengthMax} letters, digits and underscores";
}
