using System.Text.Json.Nodes;
using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Streams;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Answers;

/// <summary>Builds the table description that DescribeTable returns.</summary>
public static class TableDescription
{
    /// <summary>Builds the response of CreateTable, UpdateTable and DeleteTable.</summary>
    public static DynamoAnswer Changed(DynamoTable table, DynamoScope scope, bool isDeleted = false) => DynamoAnswer.Of(new JsonObject { ["TableDescription"] = Of(table, scope, isDeleted) });

    internal static JsonObject Of(DynamoTable table, DynamoScope scope, bool isDeleted = false)
    {
        var (definition, (rows, bytes)) = (table.Definition, scope.SizeOf(table.Schema));
        var created = definition.CreatedAt.ToUnixTimeMilliseconds() / 1000.0;
        var attributes = table.KeyAttributes.OrderBy(static part => part.Name, StringComparer.Ordinal);
        var description = new JsonObject
        {
            ["TableName"] = table.Name,
            ["TableArn"] = table.ArnIn(scope.Region),
            ["TableId"] = table.Schema.Id.ToString(),
            ["TableStatus"] = isDeleted ? "DELETING"
                : table.IsBeingRestored ? "CREATING"
                : definition.OpenStream is { SettledAt: null } ? "UPDATING" : "ACTIVE",
            ["ItemCount"] = rows,
            ["TableSizeBytes"] = bytes,
            ["DeletionProtectionEnabled"] = definition.IsProtected,
        };
        Describe(definition.Throughput, description, isActive: true);
        if (definition.Class != TableClass.NotGiven)
        {
            description["TableClassSummary"] = new JsonObject { ["TableClass"] = definition.Class == TableClass.Standard ? "STANDARD" : "STANDARD_INFREQUENT_ACCESS" };
        }

        if (definition.Throughput.Provisioned is null)
        {
            description["BillingModeSummary"] = new JsonObject { ["BillingMode"] = "PAY_PER_REQUEST", ["LastUpdateToPayPerRequestDateTime"] = created };
        }

        if (definition.Reported.IsEncrypted)
        {
            description["SSEDescription"] = definition.Reported.KmsKey is { } key
                ? new JsonObject { ["Status"] = "ENABLED", ["SSEType"] = "KMS", ["KMSMasterKeyArn"] = ArnOf(key, scope.Region) }
                : new JsonObject { ["Status"] = "ENABLED" };
        }

        StreamSettings.Describe(table, scope, description);
        if (isDeleted)
        {
            return description;
        }

        if (table.Restore is { From: var backup })
        {
            description["RestoreSummary"] = new JsonObject
            {
                ["SourceBackupArn"] = backup.In(scope.Region),
                ["SourceTableArn"] = DynamoTable.ArnOf(backup.Table, scope.Region),
                ["RestoreDateTime"] = table.Restore.BackupTime.ToUnixTimeMilliseconds() / 1000.0,
                ["RestoreInProgress"] = true,
            };
        }

        description["CreationDateTime"] = created;
        description["AttributeDefinitions"] = new JsonArray([.. attributes.Select(static part => new JsonObject { ["AttributeName"] = part.Name, ["AttributeType"] = part.Kind.ToString() })]);
        description["KeySchema"] = Of(table.Key);
        foreach (var kind in table.Indexes.GroupBy(static index => index.Definition.IsGlobal))
        {
            description[kind.Key ? "GlobalSecondaryIndexes" : "LocalSecondaryIndexes"] = new JsonArray([.. kind.Select(index => Of(table, index, scope))]);
        }

        return description;
    }

    internal static JsonArray ArrayOf(IEnumerable<string> texts) => new([.. texts.Select(static text => JsonValue.Create(text))]);

    private static JsonObject Of(DynamoTable table, DynamoIndex index, DynamoScope scope)
    {
        var (definition, (rows, bytes)) = (index.Definition, scope.SizeOf(index.Entries));
        var description = new JsonObject
        {
            ["IndexName"] = definition.Name,
            ["IndexArn"] = $"{table.ArnIn(scope.Region)}/index/{definition.Name}",
            ["KeySchema"] = Of(definition.Key),
            ["Projection"] = definition.Projected is { IsEmpty: false } named
                ? new JsonObject { ["ProjectionType"] = "INCLUDE", ["NonKeyAttributes"] = ArrayOf(named.Order(StringComparer.Ordinal)) }
                : new JsonObject { ["ProjectionType"] = definition.Projected is null ? "ALL" : "KEYS_ONLY" },
            ["ItemCount"] = rows,
            ["IndexSizeBytes"] = bytes,
        };
        if (definition.IsGlobal)
        {
            description["IndexStatus"] = index.IsFilled && !table.IsBeingRestored ? "ACTIVE" : "CREATING";
            Describe(definition.Throughput, description, index.IsFilled);
        }

        if (definition.IsGlobal && !index.IsFilled)
        {
            description["Backfilling"] = true;
        }

        return description;
    }

    /// <param name="key">The ARN, alias or id of a KMS key.</param>
    private static string ArnOf(string key, string region) => key.StartsWith("arn:", StringComparison.Ordinal)
        ? key
        : $"arn:aws:kms:{region}:000000000000:{(key.StartsWith("alias/", StringComparison.Ordinal) ? "" : "key/")}{key}";

    internal static JsonArray Of(ItemKeySchema key) => new([.. key.All.Select((part, place) => new JsonObject { ["AttributeName"] = part.Name, ["KeyType"] = place < key.Hashes.Length ? "HASH" : "RANGE" })]);

    private static void Describe(Throughput throughput, JsonObject owner, bool isActive)
    {
        var (provisioned, warm) = (throughput.Provisioned ?? default, Throughputs.WarmOf(throughput));
        owner[Throughputs.Provisioned] = new JsonObject { ["ReadCapacityUnits"] = provisioned.Reads, ["WriteCapacityUnits"] = provisioned.Writes, ["NumberOfDecreasesToday"] = 0 };
        owner[Throughputs.Warm] = new JsonObject { ["ReadUnitsPerSecond"] = warm.Reads, ["WriteUnitsPerSecond"] = warm.Writes, ["Status"] = isActive ? "ACTIVE" : "UPDATING" };
        if (throughput.Ceiling is var (reads, writes))
        {
            (string Name, long Units)[] rates = [("MaxReadRequestUnits", reads), ("MaxWriteRequestUnits", writes)];
            owner[Throughputs.OnDemand] = new JsonObject(rates.Where(static rate => rate.Units != 0).Select(static rate => KeyValuePair.Create(rate.Name, (JsonNode?)rate.Units)));
        }
    }
}
