using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>
/// Binds CREATE, ALTER, DROP and TRUNCATE to metadata changes. Only statements that are invalid in themselves are rejected here. Whether
/// the object exists is checked when the change is applied, after earlier changes.
/// </summary>
internal static class SchemaBinder
{
    public static SchemaPlan Bind(CreateKeyspaceStatement create, Scope scope)
    {
        if (scope.System.IsSystemKeyspace(create.Name))
        {
            throw new CqlInvalidException($"Keyspace name '{create.Name}' is reserved for the system");
        }

        if (SchemaNames.KeyspaceProblem(create.Name) is { } problem)
        {
            throw new CqlInvalidException(problem);
        }

        var options = KeyspaceOptions.Bind(create.Options, scope.Metadata);
        if (!scope.Metadata.Keyspaces.ContainsKey(create.Name))
        {
            // An application may repeat its CREATE KEYSPACE IF NOT EXISTS at every start, also after a data centre has been retired.
            options.CheckDatacenters(scope.Metadata);
        }

        var keyspace = new KeyspaceSchema(create.Name, options.Replication ?? throw new CqlInvalidException("Missing mandatory option 'replication'"));
        keyspace = keyspace with
        {
            DurableWrites = options.DurableWrites ?? true,
            Consistency = options.Consistency ?? KeyspaceConsistency.Eventual,
            Provisional = options.Provisional,
        };
        return Plan(new CreateKeyspace(keyspace, create.IfNotExists), "CREATED", create.Name, null);
    }

    public static Plan Bind(AlterKeyspaceStatement alter, Scope scope)
    {
        if (alter.Name is "system_auth" or "system_traces" or "system_distributed")
        {
            // Scripts that set up Cassandra raise the replication of these, and stop at an error.
            return new NothingPlan
            {
                Warning = $"Nothing was changed, and nothing needs to be: Coterie has no replication to set for {alter.Name}",
                Markers = [],
                PartitionKeyMarkers = [],
            };
        }

        scope.RefuseSystem(alter.Name);
        var before = scope.Metadata.Keyspaces.GetValueOrDefault(alter.Name)?.RequestedReplication;
        var options = KeyspaceOptions.Bind(alter.Options, scope.Metadata, before);
        options.CheckDatacenters(scope.Metadata);
        if (before is null && !alter.IfExists && options.Replication is not null)
        {
            // The new replication factors depend on the current ones. This node may not know the keyspace yet, so let the caller refresh its metadata.
            throw CqlInvalidException.UnknownName($"Keyspace '{alter.Name}' does not exist");
        }

        var warning = before is not null && options.Replication is { } after
            ? new ReplicationChange(alter, before, after, scope.Metadata).Check()
            : null;
        return Plan(new AlterKeyspace(alter.Name, alter.IfExists, options.Replication, options.DurableWrites, options.Consistency), "UPDATED", alter.Name, null, warning);
    }

    public static SchemaPlan Bind(DropKeyspaceStatement drop, Scope scope)
    {
        scope.RefuseSystem(drop.Name);
        return Plan(new DropKeyspace(drop.Name, drop.IfExists), "DROPPED", drop.Name, null);
    }

    public static SchemaPlan Bind(DropTableStatement drop, Scope scope)
    {
        var keyspace = WritableKeyspace(drop.Table, scope);
        return Plan(new DropTable(keyspace, drop.Table.Name, drop.IfExists), "DROPPED", keyspace, drop.Table.Name);
    }

    public static NothingPlan Bind(DropNothingStatement drop, Scope scope)
    {
        var keyspace = WritableKeyspace(drop.Name, scope);
        return drop.IfExists
            ? new NothingPlan { Markers = [], PartitionKeyMarkers = [] }
            : throw new CqlInvalidException($"DROP {drop.Kind.ToUpperInvariant()}: {keyspace}.{drop.Name.Name} does not exist");
    }

    public static SchemaPlan Bind(TruncateStatement truncate, Scope scope)
    {
        var table = scope.WritableTable(truncate.Table);
        return Plan(new TruncateTable(table.Keyspace, table.Name), null, table.Keyspace, table.Name);
    }

    public static SchemaPlan Bind(CreateTableStatement create, Scope scope)
    {
        var keyspace = WritableKeyspace(create.Table, scope);
        if (SchemaNames.TableProblem(create.Table.Name, scope.Metadata.FormatLevel) is { } problem)
        {
            throw new CqlConfigurationException(problem);
        }

        var types = ColumnTypes(create, scope.TypesOf(keyspace));
        CheckKeyColumns(create, types, keyspace);
        var descending = Orders(create);
        var columns = ImmutableArray.CreateBuilder<ColumnSchema>(create.Columns.Length);
        ushort nextId = 0;
        foreach (var column in create.Columns)
        {
            var type = types[column.Name];
            var inPartition = create.PartitionKey.IndexOf(column.Name);
            var inClustering = create.Clustering.IndexOf(column.Name);
            columns.Add((inPartition, inClustering) switch
            {
                ( >= 0, _) => new ColumnSchema(column.Name, ColumnKind.PartitionKey, type, inPartition, false, default),
                (_, >= 0) => new ColumnSchema(column.Name, ColumnKind.Clustering, type, inClustering, descending.Contains(column.Name), default),
                _ => new ColumnSchema(
                    column.Name, column.IsStatic ? ColumnKind.Static : ColumnKind.Regular, type, -1, false, new ColumnId(nextId++)),
            });
        }

        var options = TableOptionsBinder.BindNew(create.Options, out var id);
        var table = new TableSchema(keyspace, create.Table.Name, id ?? scope.Ids.NextGuid(), default, columns.DrainToImmutable(), options);
        if (id is not null && scope.Metadata.Table(keyspace, table.Name) is null && new TableIds(scope.Metadata).Problem(table) is { } used)
        {
            throw new CqlInvalidException(used);
        }

        return Plan(new CreateTable(table, create.IfNotExists), "CREATED", keyspace, create.Table.Name);
    }

    private static SchemaPlan Plan(MetadataChange change, string? changeType, string keyspace, string? table, string? warning = null) => new()
    {
        Change = change,
        Warning = warning,
        ChangeType = changeType,
        Keyspace = keyspace,
        Table = table,
        Markers = [],
        PartitionKeyMarkers = [],
    };

    internal static string WritableKeyspace(TableName name, Scope scope)
    {
        var keyspace = scope.KeyspaceOf(name);
        scope.RefuseSystem(keyspace);
        return keyspace;
    }

    private static Dictionary<string, CqlType> ColumnTypes(CreateTableStatement create, TypeBinder binder)
    {
        var types = new Dictionary<string, CqlType>(StringComparer.Ordinal);
        foreach (var column in create.Columns)
        {
            if (column.Name.Length > ushort.MaxValue || !types.TryAdd(column.Name, binder.BindOfColumn(column)))
            {
                throw new CqlInvalidException($"Multiple definition of identifier {column.Name}");
            }
        }

        return types;
    }

    private static void CheckKeyColumns(CreateTableStatement create, Dictionary<string, CqlType> types, string keyspace)
    {
        if (create.PartitionKey.IsEmpty)
        {
            throw new CqlInvalidException($"No PRIMARY KEY specified for table '{keyspace}.{create.Table.Name}' (exactly one required)");
        }

        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var name in create.PartitionKey.Concat(create.Clustering))
        {
            if (!types.TryGetValue(name, out var type))
            {
                throw new CqlInvalidException($"Unknown definition {name} referenced in PRIMARY KEY");
            }

            if (!seen.Add(name))
            {
                throw new CqlInvalidException($"Column {name} is twice in the PRIMARY KEY");
            }

            if (!type.AllowedInKey)
            {
                throw new CqlInvalidException(type.IsMultiCell
                    ? $"Invalid non-frozen collection type {type.CqlName} for PRIMARY KEY component {name}"
                    : $"{type.CqlName} type is not supported for PRIMARY KEY column '{name}'");
            }
        }

        foreach (var column in create.Columns.Where(c => c.IsStatic))
        {
            if (seen.Contains(column.Name))
            {
                throw new CqlInvalidException($"Static column {column.Name} cannot be part of the PRIMARY KEY");
            }

            if (create.Clustering.IsEmpty)
            {
                throw new CqlInvalidException(
                    $"Static columns are only useful (and thus allowed) if the table has at least one clustering column ({column.Name})");
            }
        }
    }

    /// <summary>The clustering columns that are descending. CLUSTERING ORDER names the first ones, in order; the others are ascending.</summary>
    private static HashSet<string> Orders(CreateTableStatement create)
    {
        for (var i = 0; i < create.Order.Length; i++)
        {
            var name = create.Order[i].Column;
            if (!create.Clustering.Contains(name))
            {
                throw new CqlInvalidException($"Only clustering key columns can be defined in CLUSTERING ORDER directive ({name})");
            }

            if (i >= create.Clustering.Length || create.Clustering[i] != name)
            {
                throw new CqlInvalidException(
                    $"The order of columns in the CLUSTERING ORDER directive must match that of the clustering columns ({string.Join(", ", create.Clustering)})");
            }
        }

        return [.. create.Order.Where(o => o.Descending).Select(o => o.Column)];
    }
}
