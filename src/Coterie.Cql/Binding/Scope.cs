using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Feeds;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>The context in which names are resolved: the metadata, the system tables and the session's keyspace.</summary>
internal sealed class Scope(ClusterMetadata metadata, ISystemSchema system, string? keyspace, IdSource ids)
{
    /// <summary>The session's keyspace; null if none was chosen.</summary>
    public string? Keyspace
    {
        get
        {
            UsesKeyspace = true;
            return keyspace;
        }
    }

    /// <summary>Whether binding has read <see cref="Keyspace"/>.</summary>
    public bool UsesKeyspace { get; private set; }

    private static KeyspaceSchema NoKeyspace { get; } = new("", new SimpleStrategy(1));

    public ClusterMetadata Metadata { get; } = metadata;

    public ISystemSchema System { get; } = system;

    public IdSource Ids { get; } = ids;

    public string KeyspaceOf(TableName name) => name.Keyspace ?? Keyspace
        ?? throw new CqlInvalidException("No keyspace has been specified. USE a keyspace, or explicitly specify keyspace.tablename");

    public TableSchema Table(TableName name)
    {
        var inKeyspace = KeyspaceOf(name);
        var found = System.IsSystemKeyspace(inKeyspace) ? System.Table(inKeyspace, name.Name) : Metadata.Table(inKeyspace, name.Name);
        if (found is null && !System.IsSystemKeyspace(inKeyspace) && !Metadata.Keyspaces.ContainsKey(inKeyspace))
        {
            throw CqlInvalidException.UnknownName($"Keyspace '{inKeyspace}' does not exist");
        }

        if (found is not null)
        {
            return found;
        }

        // Drivers probe for system tables, and need a final answer from any node.
        var missing = $"table {inKeyspace}.{name.Name} does not exist";
        throw System.IsSystemKeyspace(inKeyspace) ? new CqlInvalidException(missing)
            : FeedTable(name) is null ? CqlInvalidException.UnknownName(missing)
            : new CqlInvalidException($"Table {inKeyspace}.{name.Name} shows a feed, and can only be read");
    }

    /// <summary>One of the read-only tables of a feed; null if the name is not of such a table.</summary>
    public TableSchema? FeedTable(TableName name) =>
        Metadata.Keyspaces.TryGetValue(KeyspaceOf(name), out var found) ? Feed.ViewNamed(found, name.Name) : null;

    /// <summary>A binder that resolves type names in this keyspace.</summary>
    public TypeBinder TypesOf(string inKeyspace) => new(inKeyspace, (Metadata.Keyspaces.GetValueOrDefault(inKeyspace) ?? NoKeyspace).Types);

    /// <summary>A table whose rows may be written.</summary>
    public TableSchema WritableTable(TableName name) =>
        KeyspaceOf(name) is var inKeyspace && System.IsSystemKeyspace(inKeyspace) ? throw new CqlInvalidException(NotModifiable(inKeyspace)) : Table(name);

    /// <summary>Rejects schema changes to a system keyspace.</summary>
    public void RefuseSystem(string inKeyspace)
    {
        if (System.IsSystemKeyspace(inKeyspace))
        {
            throw new CqlUnauthorizedException(NotModifiable(inKeyspace));
        }
    }

    private static string NotModifiable(string inKeyspace) => $"{inKeyspace} keyspace is not user-modifiable";
}

/// <summary>The markers of one statement, filled in as its terms are bound.</summary>
internal sealed class MarkerList(string keyspace, string table, int first, int count)
{
    private readonly BindMarker?[] _markers = new BindMarker?[count];

    public BoundMarker Bind(MarkerTerm marker, CqlType type, string name)
    {
        var index = marker.Index - first;
        _markers[index] = new BindMarker(keyspace, table, marker.Name ?? name, type) { Receiver = name };
        return new BoundMarker(type, index, marker.Name ?? name);
    }

    public ImmutableArray<BindMarker> ToImmutable()
    {
        Model.Check.Request(Array.TrueForAll(_markers, m => m is not null), "a marker that nothing binds");
        return [.. _markers!];
    }
}
