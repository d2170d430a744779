using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>
/// Validates keyspaces and tables before they enter the metadata. The CQL binder catches most errors earlier; this is the final check on
/// the change that every node applies. Each rule returns an error message, or null.
/// </summary>
internal static class SchemaRules
{
    private const string SystemPrefix = "system_";

    /// <summary>Whether the name is reserved for system keyspaces, which nodes generate locally, outside the metadata.</summary>
    public static bool IsSystem(string keyspace) => keyspace == "system" || keyspace.StartsWith(SystemPrefix, StringComparison.Ordinal);

    public static string? ReplicationProblem(ClusterMetadata metadata, ReplicationStrategy replication) => replication switch
    {
        SimpleStrategy simple => FactorProblem("replication_factor", simple.ReplicationFactor, 1),
        NetworkTopologyStrategy topology => TopologyProblem(metadata, topology),
        _ => $"Unknown replication strategy {replication.GetType().Name}",
    };

    public static string? TableProblem(TableSchema table)
    {
        if (table.Columns.Length > Limits.ColumnsMax)
        {
            return $"Table '{table.Name}' has {table.Columns.Length} columns; at most {Limits.ColumnsMax} are allowed";
        }

        if (table.PartitionKey.IsEmpty)
        {
            return $"Table '{table.Name}' has no partition key";
        }

        if (!table.Statics.IsEmpty && table.Clustering.IsEmpty)
        {
            return $"Table '{table.Name}' has a static column but no clustering column: each partition has only one row, so there is nothing to share";
        }

        if (!InPlace(table.PartitionKey) || !InPlace(table.Clustering))
        {
            return $"The key columns of table '{table.Name}' are not numbered from 0 without a gap";
        }

        var stored = table.Statics.Concat(table.Regulars).ToList();
        if (stored.Select(column => column.Id).Distinct().Count() != stored.Count)
        {
            return $"Two columns of table '{table.Name}' have the same id";
        }

        if (table.IsCounter && CounterProblem(table) is { } problem)
        {
            return problem;
        }

        return TimeToLiveProblem(table.Options) ?? table.Columns.Select(ColumnProblem).FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Rejects counters in a leader-based keyspace: each replica must write its own sum, which Raft replicas cannot do.</summary>
    public static string? CounterProblem(KeyspaceSchema keyspace, TableSchema table) => table.IsCounter && keyspace.IsLeaderBased
        ? $"Counters need a leaderless keyspace, and {keyspace.Name} is leader-based"
        : null;

    private static string? TimeToLiveProblem(TableOptions options) =>
        options.AllowsTimeToLive(options.DefaultTimeToLiveSeconds)
            ? null
            : $"default_time_to_live must be from 1 to the table's max_ttl of {options.MaxTimeToLiveSeconds}, "
                + $"but was {options.DefaultTimeToLiveSeconds}";

    private static string? CounterProblem(TableSchema table) =>
        table.Columns.FirstOrDefault(static column => !column.IsKey && !column.IsCounter) is { } other
            ? $"Cannot have a non counter column (\"{Quoted.Of(other.Name)}\") in counter table '{table.Name}'"
        : table.Options.MaxTimeToLiveSeconds > 0 ? "Cannot set max_ttl on a table with counters, which never expire"
        : table.Options.DefaultTimeToLiveSeconds > 0 ? "Cannot set default_time_to_live on a table with counters"
        : table.SweepsEarly ? "Cannot set sweep_expired = 'early' on a table with counters, which never expire"
        : !table.Indexes.IsEmpty ? "Secondary indexes on counter tables aren't supported"
        : null;

    private static string? TopologyProblem(ClusterMetadata metadata, NetworkTopologyStrategy topology)
    {
        if (topology.ReplicationFactors.Values.All(factor => factor == 0))
        {
            return "NetworkTopologyStrategy needs a replication factor for at least one data centre";
        }

        var datacenters = metadata.Nodes.Values.Select(node => node.Datacenter).ToHashSet(StringComparer.Ordinal);
        foreach (var (datacenter, factor) in topology.ReplicationFactors)
        {
            if (!datacenters.Contains(datacenter))
            {
                return $"There is no data centre '{Quoted.Of(datacenter)}'; there is: {string.Join(", ", datacenters.Order(StringComparer.Ordinal))}";
            }

            if (FactorProblem(datacenter, factor, 0) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    private static string? FactorProblem(string name, int factor, int least) =>
        factor < least ? $"The replication factor '{name}' is {factor}; it must be at least {least}"
        : factor > Limits.ReplicationFactorMax ? $"The replication factor '{name}' is {factor}; it can be {Limits.ReplicationFactorMax} at most"
        : null;

    /// <summary>Limits the length of a type's full definition, which grows quickly with nested user-defined types.</summary>
    public static string? TypeProblem(CqlType type) => type.DefinitionLength <= Limits.TypeDefinitionLengthMax
        ? null
        : $"The type {type.CqlName}, with all types that it uses, would take {type.DefinitionLength} characters, more than {Limits.TypeDefinitionLengthMax}";

    private static string? ColumnProblem(ColumnSchema column) =>
        column.Name.Length is > 0 and <= Limits.ColumnNameLengthMax
            ? TypeProblem(column.Type)
            : $"Column name '{Quoted.Of(column.Name)}' is not 1 to {Limits.ColumnNameLengthMax} characters long";

    private static bool InPlace(IEnumerable<ColumnSchema> columns) => columns.Select((column, place) => column.Position == place).All(same => same);
}
