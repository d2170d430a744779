using Coterie.Cql.Binding;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Cql;

/// <summary>Compiles CQL text to a plan (lexer, parser, binder). The same text and metadata give the same plan on every node.</summary>
public static class CqlCompiler
{
    /// <param name="keyspace">The session's keyspace, for unqualified names; null if it has none.</param>
    /// <param name="ids">Supplies the id of a new table, and the values of uuid() and now() at execution time.</param>
    /// <exception cref="CqlSyntaxException"/>
    /// <exception cref="CqlInvalidException"/>
    /// <exception cref="CqlConfigurationException"/>
    /// <exception cref="CqlUnauthorizedException"/>
    public static Plan Compile(string text, ClusterMetadata metadata, ISystemSchema system, string? keyspace, IdSource ids)
    {
        var scope = new Scope(metadata, system, keyspace, ids);
        var statement = StatementParser.Parse(text);
        Plan plan = statement switch
        {
            SelectStatement select => SelectBinder.Bind(select, scope),
            ModificationStatement modification => ModificationBinder.Bind(modification, scope),
            BatchStatement batch => BatchBinder.Bind(batch, scope),
            CreateKeyspaceStatement create => SchemaBinder.Bind(create, scope),
            AlterKeyspaceStatement alter => SchemaBinder.Bind(alter, scope),
            DropKeyspaceStatement drop => SchemaBinder.Bind(drop, scope),
            CreateTableStatement create => SchemaBinder.Bind(create, scope),
            AlterTableStatement alter => AlterTableBinder.Bind(alter, scope),
            CreateTypeStatement create => UserTypeBinder.Bind(create, scope),
            AlterTypeStatement alter => UserTypeBinder.Bind(alter, scope),
            DropTypeStatement drop => UserTypeBinder.Bind(drop, scope),
            CreateIndexStatement create => IndexBinder.Bind(create, scope),
            DropIndexStatement drop => IndexBinder.Bind(drop, scope),
            DropTableStatement drop => SchemaBinder.Bind(drop, scope),
            DropNothingStatement drop => SchemaBinder.Bind(drop, scope),
            TruncateStatement truncate => SchemaBinder.Bind(truncate, scope),
            AccessStatement access => AccessBinder.Bind(access, scope),
            DescribeStatement describe => DescribeBinder.Bind(describe, scope),
            UseStatement use => BindUse(use, scope),
            _ => throw new CqlInvalidException("The statement is not supported"),
        };
        plan.DependsOnUse = scope.UsesKeyspace;
        (plan as SchemaPlan)?.IgnoresAbsentNodes = statement.IgnoresAbsentNodes;
        return RestoredTableRules.Check(ItemTableRules.Check(plan, metadata));
    }

    private static UsePlan BindUse(UseStatement use, Scope scope) =>
        scope.Metadata.Keyspaces.ContainsKey(use.Keyspace) || scope.System.IsSystemKeyspace(use.Keyspace)
            ? new UsePlan { Keyspace = use.Keyspace, Markers = [], PartitionKeyMarkers = [] }
            : throw CqlInvalidException.UnknownName($"Keyspace '{use.Keyspace}' does not exist");
}

/// <summary>The schema of the tables served from memory and absent from the metadata: <c>system</c>, <c>system_schema</c>, etc.</summary>
public interface ISystemSchema
{
    /// <summary>The system keyspaces by name.</summary>
    IReadOnlyDictionary<string, KeyspaceSchema> Keyspaces { get; }

    bool IsSystemKeyspace(string keyspace) => Keyspaces.ContainsKey(keyspace);

    /// <summary>Whether the keyspace is one of Cassandra's virtual keyspaces, whose tables are computed on demand and never stored.</summary>
    bool IsVirtualKeyspace(string keyspace) => false;

    TableSchema? Table(string keyspace, string table) => Keyspaces.GetValueOrDefault(keyspace)?.Tables.GetValueOrDefault(table);
}
