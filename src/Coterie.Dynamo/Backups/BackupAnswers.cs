using System.Text.Json.Nodes;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Backups;

/// <summary>Builds the responses of the backup operations.</summary>
public static class BackupAnswers
{
    private static readonly string[] IndexKinds = ["LocalSecondaryIndexes", "GlobalSecondaryIndexes"];

    public static DynamoAnswer Created(ClusterBackup backup, DynamoScope scope) =>
        DynamoAnswer.Of(new JsonObject { ["BackupDetails"] = Details(backup, backup.Subject!, scope) });

    /// <param name="found">More entries than the limit if the list continues.</param>
    public static DynamoAnswer Listed(IReadOnlyList<(ClusterBackup Backup, BackupSubject Subject)> found, int limit, DynamoScope scope)
    {
        var summaries = new JsonArray([.. found.Take(limit).Select(entry => Summary(entry.Backup, entry.Subject, scope))]);
        var answer = new JsonObject { ["BackupSummaries"] = summaries };
        if (found.Count > limit)
        {
            answer["LastEvaluatedBackupArn"] = summaries[^1]!["BackupArn"]!.DeepClone();
        }

        return DynamoAnswer.Of(answer);
    }

    public static DynamoAnswer Described(TableBackup backup, DynamoScope scope, bool isDeleted = false)
    {
        var table = TableDescription.Of(backup.Table, scope with { SizeOf = static _ => default });
        var source = Pick(table, "TableName", "TableId", "TableArn", "KeySchema", Throughputs.Provisioned, Throughputs.OnDemand);
        source["TableCreationDateTime"] = SecondsOf(backup.Table.Definition.CreatedAt);
        source["BillingMode"] = backup.Table.Definition.Throughput.Provisioned is null ? "PAY_PER_REQUEST" : "PROVISIONED";
        if (backup.Subject is { Items: { } items, Bytes: { } bytes })
        {
            source["ItemCount"] = items;
            source["TableSizeBytes"] = bytes;
        }

        var description = new JsonObject
        {
            ["BackupDetails"] = Details(backup.Backup, backup.Subject, scope, isDeleted),
            ["SourceTableDetails"] = source,
            ["SourceTableFeatureDetails"] = Features(table, backup.Table.Definition.ExpiryAttribute),
        };
        return DynamoAnswer.Of(new JsonObject { ["BackupDescription"] = description });
    }

    internal static string TypeOf(ClusterBackup backup) => backup.Subject is null ? "SYSTEM" : "USER";

    internal static double SecondsOf(DateTimeOffset time) => time.ToUnixTimeMilliseconds() / 1000.0;

    private static JsonObject Details(ClusterBackup backup, BackupSubject subject, DynamoScope scope, bool isDeleted = false)
    {
        var details = new JsonObject
        {
            ["BackupArn"] = new BackupArn(subject.TableName, backup.Id).In(scope.Region),
            ["BackupName"] = subject.BackupName,
            ["BackupStatus"] = isDeleted ? "DELETED" : backup.IsAvailable ? "AVAILABLE" : "CREATING",
            ["BackupType"] = TypeOf(backup),
            ["BackupCreationDateTime"] = SecondsOf(backup.CreatedAt),
        };
        if (subject.Bytes is { } bytes)
        {
            details["BackupSizeBytes"] = bytes;
        }

        return details;
    }

    private static JsonObject Summary(ClusterBackup backup, BackupSubject subject, DynamoScope scope)
    {
        var summary = Details(backup, subject, scope);
        summary["TableName"] = subject.TableName;
        summary["TableId"] = subject.TableId.ToString();
        summary["TableArn"] = DynamoTable.ArnOf(subject.TableName, scope.Region);
        return summary;
    }

    private static JsonObject Features(JsonObject table, string? expiryAttribute)
    {
        var features = Pick(table, "SSEDescription");
        foreach (var kind in IndexKinds.Where(table.ContainsKey))
        {
            features[kind] = new JsonArray([.. table[kind]!.AsArray().Select(static index =>
                Pick(index!.AsObject(), "IndexName", "KeySchema", "Projection", Throughputs.Provisioned, Throughputs.OnDemand))]);
        }

        if (table["StreamSpecification"] is { } stream)
        {
            features["StreamDescription"] = stream.DeepClone();
        }

        if (expiryAttribute is not null)
        {
            features["TimeToLiveDescription"] = new JsonObject { ["TimeToLiveStatus"] = "ENABLED", ["AttributeName"] = expiryAttribute };
        }

        return features;
    }

    private static JsonObject Pick(JsonObject from, params string[] members)
    {
        var picked = new JsonObject(members.Where(from.ContainsKey).Select(name => KeyValuePair.Create(name, from[name]?.DeepClone())));
        picked[Throughputs.Provisioned]?.AsObject().Remove("NumberOfDecreasesToday");
        return picked;
    }
}
