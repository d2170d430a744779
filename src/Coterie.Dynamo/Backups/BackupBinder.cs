using System.Globalization;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Backups;

/// <summary>Binds the backup operations.</summary>
internal static class BackupBinder
{
    public const string UpdateAfterwards = "restore the table as it was, and then call UpdateTable";

    private const int ListedMax = 100;

    private static readonly string[] RefusedOverrides = ["OnDemandThroughputOverride", "VectorIndexOverride"];

    public static CreateBackupPlan Create(Fields request, DynamoScope scope)
    {
        var name = DynamoScope.CheckName(request.Required("BackupName"));
        var table = scope.BackedUpTable(request);
        if (table.IsBeingRestored)
        {
            throw BackupErrors.TableInUse(table.Name);
        }

        var (items, bytes) = scope.SizeOf(table.Schema);
        var now = scope.Now.ToUnixTimeMilliseconds();
        var id = string.Create(CultureInfo.InvariantCulture, $"{now:D14}-{scope.Ids.NextGuid().ToString("N")[^8..]}");
        var subject = new BackupSubject(name, table.Name, table.Schema.Id, items, bytes);
        return new(table, new ClusterBackup(id, DateTimeOffset.FromUnixTimeMilliseconds(now), IsAvailable: false, subject));
    }

    public static DescribeBackupPlan Describe(Fields request, DynamoScope scope) => new(BackupArn.Parse(request.Required("BackupArn")));

    public static DeleteBackupPlan Delete(Fields request, DynamoScope scope) => new(BackupArn.Parse(request.Required("BackupArn")));

    public static ListBackupsPlan List(Fields request, DynamoScope scope)
    {
        var plan = new ListBackupsPlan(
            request["TableName"]?.AsString() is { } table ? DynamoScope.CheckName(DynamoScope.NameInArn(table) ?? table) : null,
            request.Choice("BackupType", "USER", "SYSTEM", "AWS_BACKUP", "ALL") ?? "USER",
            request["TimeRangeLowerBound"]?.AsSeconds() ?? double.NegativeInfinity,
            request["TimeRangeUpperBound"]?.AsSeconds() ?? double.PositiveInfinity,
            request["ExclusiveStartBackupArn"] is { } start ? BackupArn.Parse(start) : null,
            (int)(request["Limit"]?.AsNumber(1, ListedMax) ?? ListedMax));
        return plan.From <= plan.Before ? plan : throw ItemParser.Invalid("TimeRangeLowerBound is after TimeRangeUpperBound");
    }

    public static RestoreTablePlan Restore(Fields request, DynamoScope scope)
    {
        if (Array.Find(RefusedOverrides, request.Has) is { } refused)
        {
            throw DynamoException.NotSupported(refused, UpdateAfterwards);
        }

        var encryption = request["SSESpecificationOverride"];
        if (encryption?["Enabled"]?.AsBoolean() == true)
        {
            throw DynamoException.NotSupported("SSESpecificationOverride", UpdateAfterwards);
        }

        var plan = new RestoreTablePlan(
            BackupArn.Parse(request.Required("BackupArn")),
            DynamoScope.CheckName(request.Required("TargetTableName")),
            request.Choice("BillingModeOverride", "PROVISIONED", "PAY_PER_REQUEST") is { } mode ? mode == "PROVISIONED" : null,
            IndexesIn(request["GlobalSecondaryIndexOverride"]),
            IndexesIn(request["LocalSecondaryIndexOverride"]))
        {
            IsUnencrypted = encryption is not null,
            Provisioned = request["ProvisionedThroughputOverride"] is { } rate
                ? new Capacity(UnitsIn(rate, "ReadCapacityUnits"), UnitsIn(rate, "WriteCapacityUnits"))
                : null,
        };
        return scope.Catalog.Find(plan.Target) switch
        {
            null => plan,
            { IsBeingRestored: false } => throw BackupErrors.TableExists(plan.Target),
            _ => throw BackupErrors.TableInUse(plan.Target),
        };
    }

    private static List<KeptIndex>? IndexesIn(Fields? given) => given?.Elements().Select(KeptIndex.Of).ToList();

    private static long UnitsIn(Fields rate, string member) => rate.Required(member).AsNumber(1, long.MaxValue);
}
