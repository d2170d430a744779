using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Tables;
using Coterie.Model.Schema;

namespace Coterie.Dynamo;

/// <summary>Everything that a plan depends on besides its request.</summary>
/// <param name="Ids">Generates the ids of new tables.</param>
/// <param name="DefaultMode">The mode of a new table, unless a tag overrides it.</param>
/// <param name="SizeOf">Estimates the rows and bytes of a table.</param>
/// <param name="Endpoint">The host and port that the client connected to.</param>
public sealed record DynamoScope(DynamoCatalog Catalog, DateTimeOffset Now, IdSource Ids, TableMode DefaultMode, Func<TableSchema, (long Rows, long Bytes)> SizeOf, string Endpoint)
{
    private const string ArnTable = ":table/";
    private const int NameLengthMin = 3;

    /// <summary>The region used for requests that name none.</summary>
    public const string LocalRegion = "local";

    /// <summary>The region that the request was signed for. It appears in ARNs, and means nothing else.</summary>
    public string Region { get; init; } = LocalRegion;

    public AcceptedSettings Accepted { get; init; }

    /// <summary>An import also puts items that do not fit the key of a global index, since they may be older than the index.</summary>
    public bool IsImport { get; init; }

    /// <summary>Validates a table name, and returns it.</summary>
    internal static string CheckName(string name) => Violated(name) is [_, ..] broken ? throw Violations.Of(name, "tableName", broken) : name;

    /// <summary>Validates a table or index name, and returns it.</summary>
    internal static string CheckName(Fields given) =>
        given.AsString() is var name && Violated(name) is [_, ..] broken ? throw Violations.Of(name, given.Path, broken) : name;

    /// <summary>Returns the table name in an ARN, or null if the text is not a table ARN.</summary>
    internal static string? NameInArn(string text) =>
        text.StartsWith("arn:", StringComparison.Ordinal) && text.IndexOf(ArnTable, StringComparison.Ordinal) is >= 0 and var at ? text[(at + ArnTable.Length)..] : null;

    /// <summary>Returns the table of a request for items.</summary>
    internal DynamoTable Table(Fields request) => Table(NameIn(request));

    /// <param name="name">The table's name or ARN.</param>
    internal DynamoTable Table(string name)
    {
        var table = Table(name, static _ => DynamoException.NotFound());
        return table.IsBeingRestored ? throw DynamoException.BeingRestored(table.Name) : table;
    }

    /// <summary>Returns the table of a request about its backups.</summary>
    internal DynamoTable BackedUpTable(Fields request) => Table(
        request.Required("TableName").AsString(), static name => new(DynamoException.TableNotFoundType, $"Table not found: {name}"));

    /// <summary>Returns the table of a request that describes, changes or deletes the table itself.</summary>
    internal DynamoTable ManagedTable(Fields request) => Table(NameIn(request), DynamoException.NotFound);

    /// <param name="name">The table's name or ARN.</param>
    /// <param name="missing">Creates the error for a valid name that no table has.</param>
    internal DynamoTable Table(string name, Func<string, DynamoException> missing) =>
        Catalog.Find(NameInArn(name) ?? name) ?? throw missing(CheckName(NameInArn(name) ?? name));

    private static string NameIn(Fields request) => request.Required("TableName").AsString(1, int.MaxValue);

    /// <summary>Returns the constraints that a name violates, in DynamoDB's order.</summary>
    private static string[] Violated(string name)
    {
        var fitsPattern = name.Length > 0 && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' or '.');
        string?[] constraints =
        [
            name.Length > DynamoLimits.NameLengthMax ? Violations.AtMost("length", DynamoLimits.NameLengthMax) : null,
            fitsPattern ? null : "satisfy regular expression pattern: [a-zA-Z0-9_.-]+",
            name.Length < NameLengthMin ? Violations.AtLeast("length", NameLengthMin) : null,
        ];
        return [.. constraints.OfType<string>()];
    }
}
