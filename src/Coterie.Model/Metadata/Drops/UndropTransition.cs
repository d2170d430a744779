using Coterie.Model.Schema;
using static Coterie.Model.Metadata.ChangeOutcome;

namespace Coterie.Model.Metadata.Drops;

/// <summary>
/// Restores or permanently deletes dropped keyspaces and tables. Like <see cref="MetadataTransition"/>, it is pure, total and the same on
/// every node.
/// </summary>
internal static class UndropTransition
{
    /// <param name="metadata">The metadata, already advanced to the change's epoch.</param>
    public static ChangeOutcome Apply(ClusterMetadata metadata, DropChange change) => change switch
    {
        UndropKeyspace undrop => Undrop(metadata, undrop),
        UndropTable undrop => Undrop(metadata, undrop),
        ForgetDropped forget => DropTransition.Forget(metadata, forget.Names) is var left && ReferenceEquals(left, metadata) ? new ChangeOutcome(metadata, false, ChangeRefusal.None, "") : Done(left),
        _ => Refused(metadata, ChangeRefusal.Invalid, $"Unknown change of what was dropped {change.GetType().Name}"),
    };

    private static ChangeOutcome Undrop(ClusterMetadata metadata, UndropKeyspace undrop) =>
        !metadata.DroppedKeyspaces.TryGetValue(undrop.Name, out var keyspace) ? Gone(metadata, undrop.Name)
        : KeyspaceProblem(metadata, undrop.To) is { } refusal ? refusal
        : WithinLimit(metadata, keyspace.Tables.Count) ?? Done(WithRestoredKeyspace(metadata, WithFreeIds(metadata, keyspace), undrop.To));

    private static KeyspaceSchema WithFreeIds(ClusterMetadata metadata, KeyspaceSchema keyspace)
    {
        var ids = new TableIds(metadata);
        var tables = keyspace.Tables.Select(pair => KeyValuePair.Create(pair.Key, ids.Undropped(pair.Value)));
        return keyspace with { Tables = keyspace.Tables.SetItems(tables) };
    }

    private static ChangeOutcome Undrop(ClusterMetadata metadata, UndropTable undrop)
    {
        var (name, table) = undrop.Name;
        var before = metadata;
        if (metadata.DroppedKeyspaces.TryGetValue(name, out var dropped))
        {
            // The dropped keyspace determines where the table's rows are, so restore the keyspace too. Its other tables stay dropped.
            if (KeyspaceProblem(metadata, undrop.ToKeyspace) is { } refusal)
            {
                return refusal;
            }

            metadata = WithRestoredKeyspace(metadata, AllDropped(dropped, metadata.Epoch, ref table), undrop.ToKeyspace);
            name = undrop.ToKeyspace;
        }

        if (table is null || !metadata.Keyspaces.TryGetValue(name, out var keyspace) || !keyspace.Dropped.TryGetValue(table, out var found))
        {
            return Gone(before, undrop.Name.ToString());
        }

        if (undrop.ToKeyspace != name)
        {
            return Refused(before, ChangeRefusal.Invalid, $"The rows of '{undrop.Name}' are where keyspace '{name}' keeps them, so it can come back there only");
        }

        if (keyspace.Tables.ContainsKey(undrop.To))
        {
            return Refused(before, ChangeRefusal.TableExists, $"Table '{name}.{undrop.To}' already exists");
        }

        var (current, problem) = (TypeChanges.Current(keyspace, found.Table), DroppedTypes.ProblemInPlace(keyspace, found.Table));
        var back = new TableIds(before).Undropped(current.WithName(name, undrop.To).WithId(undrop.Id));
        return (SchemaNames.TableProblem(undrop.To, metadata.FormatLevel) ?? problem) is { } why
            ? Refused(before, ChangeRefusal.Invalid, why)
            : WithinLimit(before, 1) ?? Done(With(metadata, keyspace with { Dropped = keyspace.Dropped.Remove(table) }, back));
    }

    /// <summary>Returns the keyspace with all of its tables marked as dropped.</summary>
    /// <param name="table">One table's name, updated to its dropped name.</param>
    private static KeyspaceSchema AllDropped(KeyspaceSchema keyspace, Epoch epoch, ref string? table)
    {
        var name = table;
        var left = keyspace with { Tables = keyspace.Tables.Clear() };
        foreach (var one in keyspace.Tables.Values)
        {
            left = DropTransition.Keep(left, one, epoch, keyspace.DroppedAt);
        }

        table = name is not null && keyspace.Tables.ContainsKey(name) ? DroppedNames.Of(name, epoch) : name;
        return left;
    }

    private static ClusterMetadata WithRestoredKeyspace(ClusterMetadata metadata, KeyspaceSchema keyspace, string name) => metadata with
    {
        Keyspaces = metadata.Keyspaces.Add(name, keyspace.WithName(name) with { DroppedAt = default }),
        DroppedKeyspaces = metadata.DroppedKeyspaces.Remove(keyspace.Name),
        Ring = DropTransition.Renamed(metadata.Ring, keyspace.Name, name),
    };

    /// <summary>Adds the restored table. Each of its indexes keeps its name, unless another index has taken that name.</summary>
    private static ClusterMetadata With(ClusterMetadata metadata, KeyspaceSchema keyspace, TableSchema table)
    {
        var bare = table.WithIndexes(table.Indexes.Clear());
        var next = keyspace with { Tables = keyspace.Tables.Add(table.Name, bare) };
        foreach (var index in table.Indexes.Values)
        {
            var name = IndexChanges.Find(next, index.Name) is null ? index.Name : IndexChanges.NameOf(next, bare, table.Column(index.Column)!);
            bare = bare.WithIndexes(bare.Indexes.Add(name, index with { Name = name }));
            next = next with { Tables = next.Tables.SetItem(table.Name, bare) };
        }

        return metadata with { Keyspaces = metadata.Keyspaces.SetItem(keyspace.Name, next) };
    }

    private static ChangeOutcome? KeyspaceProblem(ClusterMetadata metadata, string name) =>
        metadata.Keyspaces.ContainsKey(name) ? Refused(metadata, ChangeRefusal.KeyspaceExists, $"Keyspace '{name}' already exists")
        : SchemaNames.KeyspaceProblem(name) is { } problem ? Refused(metadata, ChangeRefusal.Invalid, problem)
        : SchemaRules.IsSystem(name) ? Refused(metadata, ChangeRefusal.Invalid, $"Keyspace name '{name}' is reserved for the system")
        : metadata.Keyspaces.Count >= Limits.KeyspacesMax ? Refused(metadata, ChangeRefusal.LimitReached, $"The cluster has {Limits.KeyspacesMax} keyspaces already, the most allowed")
        : null;

    private static ChangeOutcome? WithinLimit(ClusterMetadata metadata, int more) => metadata.Keyspaces.Values.Sum(static keyspace => keyspace.Tables.Count) + more > Limits.TablesMax
        ? Refused(metadata, ChangeRefusal.LimitReached, $"The cluster would have more than {Limits.TablesMax} tables, the most allowed")
        : null;

    private static ChangeOutcome Gone(ClusterMetadata metadata, string name) => Refused(metadata, ChangeRefusal.TableUnknown, $"'{name}' is gone and cannot be brought back");
}
