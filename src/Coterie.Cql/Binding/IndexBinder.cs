using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds CREATE INDEX and DROP INDEX to metadata changes.</summary>
internal static class IndexBinder
{
    public static SchemaPlan Bind(CreateIndexStatement create, Scope scope)
    {
        SchemaBinder.WritableKeyspace(create.Table, scope);
        var table = scope.Table(create.Table);
        var options = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in create.Options?.Map ?? [])
        {
            options[key.Text] = value.Text;
        }

        if (create.Name.Length > 0 && SchemaNames.IndexProblem(create.Name) is { } problem)
        {
            throw new CqlConfigurationException(problem);
        }

        if (create.IsCustom && create.ClassName is null)
        {
            throw new CqlConfigurationException("CUSTOM index requires specifying the index class");
        }

        // "legacy_local_table" is Cassandra's class name for plain indexes.
        var kind = create.ClassName is { } className && className != "legacy_local_table"
            ? IndexSchema.KindOf(className) ?? throw new CqlConfigurationException($"Unable to find custom indexer class '{Model.Quoted.Of(className)}'")
            : IndexKind.Plain;
        var index = new IndexSchema(create.Name, create.Column, TargetOf(table, create), default, kind == IndexKind.Plain ? null : create.ClassName, options.ToImmutable());
        IndexOptionRules.Check(kind, table.RequiredColumn(create.Column), index.Target, index.Options);
        return Plan(new CreateIndex(table.Keyspace, table.Name, index, create.IfNotExists), table.Keyspace, table.Name);
    }

    public static Plan Bind(DropIndexStatement drop, Scope scope)
    {
        var keyspace = SchemaBinder.WritableKeyspace(drop.Index, scope);
        var table = scope.Metadata.Keyspaces.GetValueOrDefault(keyspace)?.Tables.Values.FirstOrDefault(table => table.Indexes.ContainsKey(drop.Index.Name));
        return table is not null ? Plan(new DropIndex(keyspace, drop.Index.Name, drop.IfExists), keyspace, table.Name)
            : drop.IfExists ? new NothingPlan { Markers = [], PartitionKeyMarkers = [] }
            : throw CqlInvalidException.UnknownName($"Index '{keyspace}.{Model.Quoted.Of(drop.Index.Name)}' doesn't exist");
    }

    private static IndexTarget TargetOf(TableSchema table, CreateIndexStatement create)
    {
        var type = table.Column(create.Column)?.Type;
        return create.Target switch
        {
            null => IndexTarget.Values,
            IndexTarget.Values when type is not CollectionType { Frozen: false } => throw new CqlInvalidException(
                $"Cannot create values() index on {create.Column}: it is not a collection whose elements can be indexed"),
            { } target => target,
        };
    }

    private static SchemaPlan Plan(MetadataChange change, string keyspace, string table) => new()
    {
        Change = change,
        ChangeType = "UPDATED",
        Keyspace = keyspace,
        Table = table,
        Markers = [],
        PartitionKeyMarkers = [],
    };
}
