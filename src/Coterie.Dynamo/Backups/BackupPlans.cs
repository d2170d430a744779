using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata.Access;

namespace Coterie.Dynamo.Backups;

/// <summary>A backup operation. Permissions on an existing backup are checked once it is read: see <see cref="TableBackup"/>.</summary>
public abstract record BackupPlan : DynamoPlan;

/// <summary>
/// The plan of CreateBackup. It needs the permission to alter the table as well as to read it, because a backup costs work and space on
/// every node.
/// </summary>
public sealed record CreateBackupPlan(DynamoTable Table, ClusterBackup Backup) : BackupPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs =>
        [(Permissions.Select, Table.Resource), (Permissions.Alter, Table.Resource)];
}

public sealed record DescribeBackupPlan(BackupArn Arn) : BackupPlan;

public sealed record DeleteBackupPlan(BackupArn Arn) : BackupPlan;

/// <summary>
/// The plan of ListBackups. Entries are ordered by backup id and then by table, so that a list can continue after a backup that has been
/// deleted.
/// </summary>
/// <param name="From">The earliest creation time, in Unix seconds.</param>
/// <param name="Before">The exclusive upper bound of the creation time.</param>
public sealed record ListBackupsPlan(string? Table, string Type, double From, double Before, BackupArn? After, int Limit) : BackupPlan
{
    /// <summary>Returns the backups that can contribute entries to the list, ordered by id.</summary>
    public IEnumerable<ClusterBackup> Candidates(IEnumerable<ClusterBackup> backups) => backups
        .Where(backup => Type == "ALL" || Type == BackupAnswers.TypeOf(backup))
        .Where(backup => BackupAnswers.SecondsOf(backup.CreatedAt) is var created && created >= From && created < Before)
        .Where(backup => string.CompareOrdinal(backup.Id, After?.Id) >= 0)
        .OrderBy(static backup => backup.Id, StringComparer.Ordinal);

    public bool Lists(ClusterBackup candidate, string table) =>
        (Table ?? table) == table && (candidate.Id != After?.Id || string.CompareOrdinal(table, After.Table) > 0);
}
