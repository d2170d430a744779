using System.Collections.Immutable;
using Coterie.Cql.Describing;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Feeds;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Resolves the schema objects that a DESCRIBE statement names.</summary>
internal sealed class DescribeBinder
{
    private readonly DescribeStatement _describe;
    private readonly Scope _scope;

    private DescribeBinder(DescribeStatement describe, Scope scope)
    {
        _describe = describe;
        _scope = scope;
    }

    /// <summary>Compares in lower case, so that an underscore sorts before all letters, as in Cassandra. Case only breaks ties.</summary>
    private static Comparer<string> ByName { get; } = Comparer<string>.Create(static (left, right) =>
        string.CompareOrdinal(left.ToLowerInvariant(), right.ToLowerInvariant()) is var order && order != 0 ? order : string.CompareOrdinal(left, right));

    private IEnumerable<KeyspaceSchema> All => _scope.Metadata.Keyspaces.Values.Concat(_scope.System.Keyspaces.Values).OrderBy(static keyspace => keyspace.Name, StringComparer.Ordinal);

    public static Plan Bind(DescribeStatement describe, Scope scope) => describe.Kind == DescribedKind.Cluster
        ? new DescribeClusterPlan(scope.Keyspace) { Markers = [], PartitionKeyMarkers = [] }
        : new DescribePlan(
            [.. new DescribeBinder(describe, scope).Items()],
            describe.Kind is not (DescribedKind.Keyspaces or DescribedKind.Tables or DescribedKind.Types or DescribedKind.Functions or DescribedKind.Aggregates))
        {
            Markers = [],
            PartitionKeyMarkers = [],
        };

    private IEnumerable<Described> Items() => _describe.Kind switch
    {
        DescribedKind.Keyspaces => All.Select(Keyspace),
        DescribedKind.Tables => Listed().SelectMany(keyspace => keyspace.VisibleTables.OrderBy(static table => table.Name, ByName).Select(Table)),
        DescribedKind.Types => Listed().SelectMany(static keyspace => keyspace.Types.Values.OrderBy(static type => type.Name, ByName).Select(Type)),
        DescribedKind.Functions or DescribedKind.Aggregates => [],
        DescribedKind.Schema => All.Where(keyspace => _describe.IsFull || !_scope.System.IsSystemKeyspace(keyspace.Name)).SelectMany(Whole),
        DescribedKind.Keyspace => Whole(Find(_describe.Name?.Name ?? SessionKeyspace())),
        DescribedKind.Any when _describe.Name!.Keyspace is null && TryFind(_describe.Name.Name) is { } keyspace => Whole(keyspace),
        _ => InKeyspace(Find(_describe.Name!.Keyspace ?? SessionKeyspace()), _describe.Name.Name),
    };

    private IEnumerable<Described> InKeyspace(KeyspaceSchema keyspace, string name)
    {
        if (_describe.Kind is DescribedKind.Table or DescribedKind.Any
            && (keyspace.Tables.GetValueOrDefault(name) ?? Feed.ViewNamed(keyspace, name)) is { } table)
        {
            return WithIndexes(table);
        }

        if (_describe.Kind is DescribedKind.Index or DescribedKind.Any
            && keyspace.Tables.Values.SelectMany(static one => one.Indexes.Values.Select(index => (Table: one, Index: index)))
                .FirstOrDefault(one => one.Index.Name == name) is { Index: { } index, Table: var indexed })
        {
            return [Index(indexed, index)];
        }

        return _describe.Kind == DescribedKind.Type && keyspace.Types.TryGetValue(name, out var type)
            ? [Type(type)]
            : throw CqlInvalidException.UnknownName($"'{name}' not found in keyspace '{keyspace.Name}'");
    }

    private IEnumerable<KeyspaceSchema> Listed() => _scope.Keyspace is { } session ? [Find(session)] : All;

    private string SessionKeyspace() => _scope.Keyspace ?? throw new CqlInvalidException("No keyspace specified and no current keyspace");

    private KeyspaceSchema? TryFind(string name) => _scope.Metadata.Keyspaces.GetValueOrDefault(name) ?? _scope.System.Keyspaces.GetValueOrDefault(name);

    private KeyspaceSchema Find(string name) => TryFind(name) ?? throw CqlInvalidException.UnknownName($"'{name}' not found in keyspaces");

    /// <summary>A keyspace and its contents. Each user type follows the types that it depends on.</summary>
    private IEnumerable<Described> Whole(KeyspaceSchema keyspace) => _describe.IsOnly
        ? [Keyspace(keyspace)]
        : [Keyspace(keyspace), .. InOrder(keyspace).Select(Type), .. keyspace.VisibleTables.OrderBy(static table => table.Name, ByName).SelectMany(WithIndexes)];

    /// <summary>The user types in dependency order.</summary>
    private static List<Model.Types.UserType> InOrder(KeyspaceSchema keyspace)
    {
        var ordered = new List<Model.Types.UserType>();
        foreach (var type in keyspace.Types.Values.OrderBy(static type => type.Name, ByName))
        {
            Add(type);
        }

        return ordered;

        void Add(Model.Types.UserType type)
        {
            if (ordered.Exists(one => one.Name == type.Name))
            {
                return;
            }

            foreach (var held in type.FieldTypes.SelectMany(static field => field.UserTypes))
            {
                Add(keyspace.Types[held.Name]);
            }

            ordered.Add(type);
        }
    }

    /// <summary>Describes a table and its indexes. A DynamoDB table's index is omitted: it only serves item expiry, and CQL cannot create it.</summary>
    private IEnumerable<Described> WithIndexes(TableSchema table) => table.Options.Items is null
        ? table.Indexes.Values.OrderBy(static index => index.Name, ByName).Select(index => Index(table, index)).Prepend(Table(table))
        : [Table(table)];

    private Described Keyspace(KeyspaceSchema keyspace) =>
        new(keyspace.Name, "keyspace", CqlText.Name(keyspace.Name), () => _scope.System.IsVirtualKeyspace(keyspace.Name)
            ? CreateText.OfVirtual(keyspace)
            : CreateText.Of(keyspace, _scope.System.IsSystemKeyspace(keyspace.Name)));

    private Described Table(TableSchema table) => new(
        table.Keyspace,
        "table",
        CqlText.Name(table.Name),
        () => _scope.System.IsVirtualKeyspace(table.Keyspace) || table.PartOf is not null ? CreateTableText.OfVirtual(table, _describe.WithInternals)
            : table.Options.Items is not null ? CreateTableText.OfItems(table, _describe.WithInternals)
            : CreateTableText.Of(table, _describe.WithInternals));

    private static Described Type(Model.Types.UserType type) => new(type.Keyspace, "type", CqlText.Name(type.Name), () => CreateText.Of(type));

    private static Described Index(TableSchema table, IndexSchema index) => new(table.Keyspace, "index", CqlText.Name(index.Name), () => CreateText.Of(table, index));
}
