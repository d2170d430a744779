using Coterie.Cql.Plans;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Prepared;

/// <summary>A plan and the data precomputed for it. Immutable, and valid while the schema of its tables is unchanged.</summary>
internal sealed class CompiledStatement
{
    public required Plan Plan { get; init; }

    /// <summary>The metadata that the statement was compiled against, or a later version with the same tables.</summary>
    public required ClusterMetadata Metadata { get; init; }

    public required ColumnSpecs Markers { get; init; }

    /// <summary>Null if the statement returns no rows.</summary>
    public required ColumnSpecs? Columns { get; init; }

    /// <summary>The keyspace of the statement's table. Null for system tables and for statements without a single table.</summary>
    public required KeyspaceSchema? Keyspace { get; init; }

    /// <summary>The replica requirements, indexed by consistency level. Empty if <see cref="Keyspace"/> is null.</summary>
    public required ReplicaRequirement[] Requirements { get; init; }

    /// <summary>An upper bound on how much larger this plan is than an ordinary plan, derived from the bytes allocated while compiling it.</summary>
    public long ExtraBytes { get; init; }

    /// <summary>The table that the statement reads or writes, or null if there is no single one.</summary>
    public TableSchema? Table => TableOf(Plan);

    public static TableSchema? TableOf(Plan plan) => plan switch
    {
        ModificationPlan modification => modification.Table,
        SelectPlan select => select.Table,
        _ => null,
    };
}
