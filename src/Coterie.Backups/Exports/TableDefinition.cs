using System.Text.Json;
using System.Text.Json.Nodes;

namespace Coterie.Backups.Exports;

/// <summary>Makes the CreateTable request for an import, because an export does not say what its table's keys are.</summary>
internal static class TableDefinition
{
    private static readonly string[] IndexKinds = ["LocalSecondaryIndexes", "GlobalSecondaryIndexes"];

    /// <param name="json">A request of CreateTable, or a description of a table, of which only the keys and indexes are used.</param>
    /// <exception cref="BackupException">The text is neither.</exception>
    public static JsonObject RequestOf(string json, string name)
    {
        try
        {
            var given = JsonNode.Parse(json, documentOptions: new() { AllowDuplicateProperties = false })?.AsObject() ?? [];

            // DescribeTable's response wraps the description in "Table", and CreateTable's in "TableDescription". A query of the AWS CLI
            // prints it without a wrapper.
            var described = given["Table"] ?? given["TableDescription"] ?? (given.ContainsKey("TableStatus") ? given : null);
            var request = described is null ? given : OfDescription(described.AsObject());
            request["TableName"] = name;
            return request;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            throw new BackupException($"the definition is not the JSON of DescribeTable or CreateTable: {exception.Message}");
        }
    }

    private static JsonObject OfDescription(JsonObject table)
    {
        var request = Pick(table, "AttributeDefinitions", "KeySchema");
        request["BillingMode"] = "PAY_PER_REQUEST";
        foreach (var kind in IndexKinds)
        {
            if (table[kind]?.AsArray() is [_, ..] indexes)
            {
                request[kind] = new JsonArray([.. indexes.Select(static index => Pick(index, "IndexName", "KeySchema", "Projection"))]);
            }
        }

        return request;
    }

    private static JsonObject Pick(JsonNode? from, params string[] members) =>
        new(members.Select(name => KeyValuePair.Create(name, from?[name]?.DeepClone())));
}
