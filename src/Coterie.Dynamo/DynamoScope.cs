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

    /// <summary>Validates a table or index name, and returns it.</summary>
    internal static string CheckName(string name) =>
        name.Length is >= NameLengthMin and <= DynamoLimits.NameLengthMax && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' or '.')
            ? name
            : throw ItemParser.Invalid($"The name '{Model.Quoted.Of(name)}' must be {NameLengthMin} to {DynamoLimits.NameLengthMax} characters long and satisfy the pattern [a-zA-Z0-9_.-]+");

    /// <summary>Returns the table name in an ARN, or null if the text is not a table ARN.</summary>
    internal static string? NameInArn(string text) =>
        text.StartsWith("arn:", StringComparison.Ordinal) && text.IndexOf(ArnTable, StringComparison.Ordinal) is >= 0 and var at ? text[(at + ArnTable.Length)..] : null;

    internal DynamoTable Table(Fields request) => Table(request.Required("TableName").AsString());

    /// <param name="name">The table's name or ARN.</param>
    internal DynamoTable Table(string name) => Catalog.Find(NameInArn(name) ?? name) ?? throw DynamoException.NotFound(CheckName(NameInArn(name) ?? name));
}
