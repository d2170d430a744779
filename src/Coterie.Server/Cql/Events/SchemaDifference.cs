using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Events;

/// <summary>
/// Computes the schema change events between two versions of the metadata. A dropped keyspace yields one event, not one per table. A
/// created keyspace is followed by its tables, since a drop and re-create may happen in one step. TRUNCATE yields no event.
/// </summary>
internal static class SchemaDifference
{
    public static IEnumerable<SchemaChangeMessage> Between(ClusterMetadata before, ClusterMetadata after)
    {
        foreach (var name in before.Keyspaces.Keys.Union(after.Keyspaces.Keys).Order(StringComparer.Ordinal))
        {
            var old = before.Keyspaces.GetValueOrDefault(name);
            var current = after.Keyspaces.GetValueOrDefault(name);
            if (current is null)
            {
                yield return new SchemaChangeMessage("DROPPED", name, null);
            }
            else if (!ReferenceEquals(old, current))
            {
                foreach (var change in OfKeyspace(old, current))
                {
                    yield return change;
                }
            }
        }
    }

    private static IEnumerable<SchemaChangeMessage> OfKeyspace(KeyspaceSchema? old, KeyspaceSchema current)
    {
        if (old is null)
        {
            yield return new SchemaChangeMessage("CREATED", current.Name, null);
        }
        else if (old.DurableWrites != current.DurableWrites || old.Consistency != current.Consistency || old.RequestedReplication != current.RequestedReplication)
        {
            yield return new SchemaChangeMessage("UPDATED", current.Name, null);
        }

        // Type events come first, because tables depend on types and drivers should fetch the types first.
        var oldTypes = old?.Types ?? current.Types.Clear();
        foreach (var name in oldTypes.Keys.Union(current.Types.Keys).Order(StringComparer.Ordinal))
        {
            if (ChangeOf(oldTypes.GetValueOrDefault(name), current.Types.GetValueOrDefault(name)) is { } change)
            {
                yield return new SchemaChangeMessage(change, current.Name, name, IsType: true);
            }
        }

        var oldTables = old?.Tables ?? ImmutableSortedDictionary<string, TableSchema>.Empty;
        foreach (var name in (old?.VisibleTables ?? []).Concat(current.VisibleTables).Select(static table => table.Name).Distinct().Order(StringComparer.Ordinal))
        {
            if (ChangeOf(oldTables.GetValueOrDefault(name), current.Tables.GetValueOrDefault(name)) is { } change)
            {
                yield return new SchemaChangeMessage(change, current.Name, name);
            }
        }
    }

    private static string? ChangeOf(UserType? old, UserType? current) => old is null ? "CREATED" : current is null ? "DROPPED" : old.Equals(current) ? null : "UPDATED";

    private static string? ChangeOf(TableSchema? old, TableSchema? current) => (old, current) switch
    {
        (null, _) => "CREATED",
        (_, null) => "DROPPED",
        _ when old.Id != current.Id => "CREATED",
        _ when !old.Columns.SequenceEqual(current.Columns) || !old.Options.Equals(current.Options) || !old.Indexes.Keys.SequenceEqual(current.Indexes.Keys) => "UPDATED",
        _ => null,
    };
}
