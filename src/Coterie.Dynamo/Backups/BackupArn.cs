using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Backups;

/// <summary>Identifies one table in one <see cref="ClusterBackup"/>.</summary>
public sealed record BackupArn(string Table, string Id)
{
    private const int LengthMin = 37;
    private const int LengthMax = 1024;

    public override string ToString() => $"{Table}/backup/{Id}";

    internal static BackupArn Parse(Fields given) =>
        DynamoScope.NameInArn(given.AsString(LengthMin, LengthMax))?.Split('/') is [[_, ..] table, "backup", [_, ..] id]
            ? new BackupArn(table, id)
            : throw DynamoException.Validation($"Invalid Backup ARN: {Violations.Bounded(given.AsString())}");

    internal string In(string region) => DynamoTable.ArnOf(ToString(), region);
}
