using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Requests;

/// <summary>Rejects, by name, DynamoDB features that Coterie or one of its table modes does not support.</summary>
internal static class UnsupportedFeatures
{
    private const string Replicas = "set the replication of the keyspace in CQL";
    private const string Roles = "grant permissions to roles in CQL";
    private const string NoThrottling = "capacity is never enforced";
    private const string NoVectors = "there is no vector search";

    /// <summary>Advice for unsupported operations, keyed by a substring of the operation name. The first match wins.</summary>
    private static readonly (string Word, string Instead)[] Operations =
    [
        ("Kinesis", "read the table's own stream"),
        ("Restore", "use RestoreTableFromBackup; ListBackups shows the scheduled backups as SYSTEM"),
        ("Export", "use coterie export"), ("Import", "use coterie import"),
        ("AutoScaling", NoThrottling), ("GlobalTable", Replicas), ("ResourcePolicy", Roles),
        ("ContributorInsights", "the node's /api/partitions shows hot partitions"), ("Vector", NoVectors),
    ];

    private static readonly (string Parameter, string Instead)[] TableParameters =
        [("ReplicaUpdates", Replicas), ("MultiRegionConsistency", Replicas), ("GlobalTableWitnessUpdates", Replicas),
            ("ResourcePolicy", Roles), ("VectorIndexes", NoVectors), ("VectorIndexUpdates", NoVectors)];

    public static DynamoException Operation(string name) => new(
        "UnknownOperationException",
        Array.Find(Operations, one => name.Contains(one.Word, StringComparison.Ordinal)) is (not null, var instead)
            ? $"Coterie does not support {Quoted.Of(name)}: {instead}"
            : $"The operation '{Quoted.Of(name)}' is not known");

    /// <summary>Rejects unsupported parameters of CreateTable and UpdateTable.</summary>
    public static void CheckTable(Fields request)
    {
        if (Array.Find(TableParameters, one => request.Has(one.Parameter)) is ({ } parameter, var instead))
        {
            throw DynamoException.NotSupported(parameter, instead);
        }
    }

    /// <param name="what">The name of the feature that needs to read the current item, for the error message.</param>
    public static void CheckNotEventual(DynamoTable table, string what)
    {
        if (table.Mode == TableMode.Eventual)
        {
            throw DynamoException.NotSupported($"{what} on the eventual table {table.Name}", "it takes whole puts and deletes only; a global or an agreed table takes everything");
        }
    }
}
