using System.Text.Json.Nodes;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds encryption and point-in-time recovery. Any node turns them off and reports them; turning them on needs <see cref="AcceptedSettings"/>.</summary>
internal static class ReportedSettingsBinder
{
    private const string Pretend = "A development cluster can set DynamoDb:AcceptUnsupportedSettings";
    private const string DefaultKey = "alias/aws/dynamodb";
    private const int KeyLengthMax = 2048;
    private const int RecoveryDaysMax = 35;

    /// <summary>Applies the SSESpecification of CreateTable or UpdateTable, if the request has one.</summary>
    public static ReportedSettings WithEncryption(Fields request, DynamoScope scope, ReportedSettings now = default)
    {
        if (request["SSESpecification"] is not { } given)
        {
            return now;
        }

        if (given["Enabled"]?.AsBoolean() != true)
        {
            return now with { IsEncrypted = false, KmsKey = null };
        }

        var (type, key) = (given.Choice("SSEType", "AES256", "KMS"), given["KMSMasterKeyId"]?.AsString(1, KeyLengthMax));
        return scope.Accepted switch
        {
            _ when type == "AES256" => throw ItemParser.Invalid("SSEType AES256 is not supported"),
            AcceptedSettings.All => now with { IsEncrypted = true, KmsKey = key ?? DefaultKey },
            AcceptedSettings.Encryption when key is null => now with { IsEncrypted = true, KmsKey = null },
            AcceptedSettings.Encryption => throw DynamoException.NotSupported("KMSMasterKeyId", $"leave it out, because the file system has its own key. {Pretend}"),
            _ => throw DynamoException.NotSupported("SSESpecification", $"encrypt the file system of the data directory, and set DynamoDb:EncryptedAtRest. {Pretend}"),
        };
    }

    public static AnsweredPlan DescribeRecovery(Fields request, DynamoScope scope) =>
        new(Recovery(scope.BackedUpTable(request).Definition.Reported.RecoveryDays));

    public static AlterTablePlan UpdateRecovery(Fields request, DynamoScope scope)
    {
        var given = request.Required("PointInTimeRecoverySpecification");
        var (isOn, period) = (given.Required("PointInTimeRecoveryEnabled").AsBoolean(), given["RecoveryPeriodInDays"]?.AsNumber(1, RecoveryDaysMax));
        var (table, days) = (scope.BackedUpTable(request), (byte)(isOn ? period ?? RecoveryDaysMax : 0));
        return !isOn || scope.Accepted == AcceptedSettings.All
            ? new AlterTablePlan(table, table.Definition with { Reported = table.Definition.Reported with { RecoveryDays = days } }, Recovery(days))
            : throw DynamoException.NotSupported("point-in-time recovery", $"use coterie backup and coterie restore. {Pretend}");
    }

    /// <summary>The description has no restorable times, because there are none.</summary>
    private static JsonObject Recovery(int days)
    {
        var status = days > 0 ? "ENABLED" : "DISABLED";
        var recovery = new JsonObject { ["PointInTimeRecoveryStatus"] = status };
        if (days > 0)
        {
            recovery["RecoveryPeriodInDays"] = days;
        }

        return new() { ["ContinuousBackupsDescription"] = new JsonObject { ["ContinuousBackupsStatus"] = status, ["PointInTimeRecoveryDescription"] = recovery } };
    }
}
