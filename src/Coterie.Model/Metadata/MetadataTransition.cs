using System.Collections.Immutable;
using Coterie.Model.Deletes;
using Coterie.Model.Feeds;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using static Coterie.Model.Metadata.ChangeOutcome;

namespace Coterie.Model.Metadata;

/// <summary>
/// Applies one metadata log entry. Pure and total: the entry is already decided, so every node must reach the same result and none may
/// throw. An invalid change is refused with a reason, but the epoch still advances.
/// </summary>
public static class MetadataTransition
{
    public static ChangeOutcome Apply(ClusterMetadata metadata, MetadataChange change)
    {
        var next = metadata with { Epoch = metadata.Epoch.Next };
        var outcome = Apply(change, next);
        if (outcome.Changed && !ReferenceEquals(outcome.Metadata.Keyspaces, metadata.Keyspaces))
        {
            outcome = Companions.Complete(next, outcome, change);
        }

        if (outcome.Changed && metadata.FormatLevel >= TypeNesting.Since && TypeNesting.Problem(metadata, outcome.Metadata) is { } tooDeep)
        {
            outcome = Refused(next, ChangeRefusal.Invalid, tooDeep);
        }

        if (outcome.Changed && !metadata.Roles.IsEmpty)
        {
            outcome = outcome with { Metadata = RoleTransition.Forget(outcome.Metadata, change) };
        }

        if (outcome.Changed && change is DroppingChange)
        {
            outcome = outcome with { Metadata = DropTransition.Bounded(outcome.Metadata) };
        }

        if (outcome.Changed)
        {
            outcome = outcome with { Metadata = GroupCopies.CompleteChangesWithoutTables(outcome.Metadata) };
        }

        if (outcome.Metadata.Ring.Leaders is { } layout && !ReferenceEquals(outcome.Metadata.Stored, metadata.Stored))
        {
            outcome = outcome with { Metadata = outcome.Metadata with { Ring = outcome.Metadata.Ring with { Leaders = layout.After(outcome.Metadata) } } };
        }

        if (outcome.Changed)
        {
            outcome = outcome with { Metadata = GroupCopies.CompleteReplicationChanges(outcome.Metadata) };
            outcome = outcome with { Metadata = TenureTransition.Placed(metadata, outcome.Metadata) };
        }

        outcome = outcome with { Metadata = TableIds.Retire(metadata, outcome.Metadata) };
        if (outcome.Changed)
        {
            outcome = outcome with { Metadata = LossTransition.Follow(metadata, outcome.Metadata, change) };
        }

        // Refuse a change that makes the metadata too large for nodes to load at their next start. Below format level 4 the check is skipped, because
        // older nodes do not make it and all nodes must reach the same result.
        var isTooLarge = outcome.Changed && metadata.FormatLevel >= AlterTable.Since && MetadataCodec.Encode(outcome.Metadata).Length > Limits.MetadataBytesMax;
        if (isTooLarge && DroppedThing.AllOf(outcome.Metadata) is { Count: > 0 } dropped)
        {
            // Live schema takes priority: discard the dropped objects to make room.
            var left = DropTransition.Forget(outcome.Metadata, dropped.Select(static thing => thing.Name));
            outcome = outcome with { Metadata = TableIds.Retire(outcome.Metadata, left) };
            isTooLarge = MetadataCodec.Encode(outcome.Metadata).Length > Limits.MetadataBytesMax;
        }

        return isTooLarge
            ? Refused(next, ChangeRefusal.LimitReached, $"The schema would take more than {Limits.MetadataBytesMax} bytes, the most allowed")
            : outcome;
    }

    private static ChangeOutcome Apply(MetadataChange change, ClusterMetadata next) => change switch
    {
        _ when ItemTransition.Problem(next, change) is { } problem => Refused(next, ChangeRefusal.Invalid, problem),
        FormCluster form => Form(next, form),
        RaiseFormatLevel raise => Raise(next, raise),
        ResetFloors reset => Reset(next, reset),
        BreakFeeds rollback => Done(RollbackTransition.Apply(next, rollback)),
        RecordRollback record => record.ApplyTo(next),
        ChangeLosses losses => LossTransition.Apply(next, losses),
        ChangeAddresses moved => AddressTransition.Apply(next, moved),
        CreateKeyspace create => Create(next, create),
        AlterKeyspace alter => Alter(next, alter),
        RaiseFactor raise => raise.ApplyTo(next),
        DropKeyspace drop => Drop(next, drop),
        CreateTable create => Create(next, create),
        AlterTable alter => Alter(next, alter),
        ChangeItemTable items => Change(next, items.Keyspace, ifExists: true, keyspace => (ItemTransition.Apply(keyspace, items), null)),
        DropTable drop => Drop(next, drop),
        CreateType create => Change(next, create.Type.Keyspace, ifExists: false, keyspace => TypeChanges.Create(keyspace, create)),
        AlterType alter => Change(next, alter.Keyspace, alter.IfExists, keyspace => TypeChanges.Alter(keyspace, alter, next.FormatLevel)),
        DropType drop => Change(next, drop.Keyspace, drop.IfExists, keyspace => TypeChanges.Drop(keyspace, drop)),
        CreateIndex create => Create(next, create),
        DropIndex drop => Change(next, drop.Keyspace, drop.IfExists, keyspace => Drop(keyspace, drop)),
        TruncateTable truncate => Truncate(next, truncate),
        ReplaceTable replace => Change(next, replace.Keyspace, ifExists: false, keyspace => TableReplacement.Apply(keyspace, replace, next.FormatLevel, next.Epoch)),
        DropChange drop => UndropTransition.Apply(next, drop),
        MadeBy made => RoleTransition.GrantToCreator(Apply(made.Change, next), next, made),
        RoleChange role => RoleTransition.Apply(next, role),
        MembershipChange membership => MembershipTransition.Apply(next, membership),
        _ => Refused(next, ChangeRefusal.Invalid, $"Unknown metadata change {change.GetType().Name}"),
    };

    /// <summary>Also makes replicas refuse requests from earlier epochs, because their read repairs carry void horizons.</summary>
    private static ChangeOutcome Reset(ClusterMetadata metadata, ResetFloors reset) => Done(metadata with
    {
        FloorReset = new FloorReset(metadata.Epoch, reset.Floor),
        Ring = metadata.Ring with { LeastPlaced = metadata.Epoch },
    });

    private static ChangeOutcome Form(ClusterMetadata metadata, FormCluster form)
    {
        if (metadata.IsBootstrapped)
        {
            return Refused(metadata, ChangeRefusal.Invalid, $"The cluster is already formed, with id {metadata.ClusterId}");
        }

        if (BootstrapRules.Problem(form) is { } problem)
        {
            return Refused(metadata, ChangeRefusal.Invalid, problem);
        }

        return Done(metadata with
        {
            ClusterId = form.ClusterId,
            ClusterName = form.ClusterName,
            FormatLevel = form.FormatLevel,
            Nodes = form.Nodes.ToImmutableSortedDictionary(node => node.Id, node => node),
            Voters = form.Voters,
        });
    }

    private static ChangeOutcome Raise(ClusterMetadata metadata, RaiseFormatLevel raise)
    {
        if (raise.Level <= metadata.FormatLevel)
        {
            return NothingToDo(metadata);
        }

        // A ring change with absent nodes would place its ranges differently at the new level, so it is cancelled and begins again.
        var isPlacedAnew = metadata.Ring.Change is { Absent.IsEmpty: false }
            && metadata.FormatLevel < AbsentReplicas.Since && raise.Level >= AbsentReplicas.Since;
        return Done((isPlacedAnew ? MembershipTransition.Cancelled(metadata) : metadata) with { FormatLevel = raise.Level });
    }

    private static ChangeOutcome Create(ClusterMetadata metadata, CreateKeyspace create)
    {
        var keyspace = create.Keyspace;
        if (metadata.Keyspaces.ContainsKey(keyspace.Name))
        {
            return create.IfNotExists
                ? NothingToDo(metadata)
                : Refused(metadata, ChangeRefusal.KeyspaceExists, $"Keyspace '{keyspace.Name}' already exists");
        }

        if ((SchemaNames.KeyspaceProblem(keyspace.Name) ?? SchemaRules.ReplicationProblem(metadata, keyspace.Replication)) is { } problem)
        {
            return Refused(metadata, ChangeRefusal.Invalid, problem);
        }

        if (SchemaRules.IsSystem(keyspace.Name))
        {
            return Refused(metadata, ChangeRefusal.Invalid, $"Keyspace name '{keyspace.Name}' is reserved for the system");
        }

        if (metadata.Keyspaces.Count >= Limits.KeyspacesMax)
        {
            return Refused(metadata, ChangeRefusal.LimitReached, $"The cluster has {Limits.KeyspacesMax} keyspaces already, the most allowed");
        }

        // A new keyspace has no tables, because only a table's own log entry can assign its storage id.
        var provisional = ProvisionalFactors.Among(keyspace.Provisional, keyspace.Replication);
        return Done(WithKeyspace(metadata, keyspace with { Tables = keyspace.Tables.Clear(), Provisional = provisional }));
    }

    private static ChangeOutcome Alter(ClusterMetadata metadata, AlterKeyspace alter)
    {
        if (!metadata.Keyspaces.TryGetValue(alter.Name, out var keyspace))
        {
            return alter.IfExists ? NothingToDo(metadata) : UnknownKeyspace(metadata, alter.Name);
        }

        var asked = alter.Replication ?? keyspace.RequestedReplication;
        var provisional = ProvisionalFactors.Among(alter.Provisional, asked);
        var altered = keyspace with
        {
            DurableWrites = alter.DurableWrites ?? keyspace.DurableWrites,
            Consistency = alter.Consistency ?? keyspace.Consistency,
            Provisional = provisional.SetEquals(keyspace.Provisional) ? keyspace.Provisional : provisional,
        };
        if (altered == keyspace && asked == keyspace.RequestedReplication)
        {
            return NothingToDo(metadata);
        }

        var canMove = metadata.FormatLevel >= MembershipChange.Since;
        var kept = altered.Consistency != keyspace.Consistency ? "consistency"
            : asked != keyspace.RequestedReplication && !canMove ? "replication"
            : null;
        if (kept is not null && !keyspace.Tables.IsEmpty)
        {
            return Refused(
                metadata,
                ChangeRefusal.Invalid,
                $"The {kept} of keyspace '{keyspace.Name}' cannot be altered: it has tables ({keyspace.Tables.Count}), "
                + "whose rows would stay where they are and as they are. Create another keyspace and copy them");
        }

        if (SchemaRules.ReplicationProblem(metadata, asked) is { } problem)
        {
            return Refused(metadata, ChangeRefusal.Invalid, problem);
        }

        if (kept is not null)
        {
            metadata = DropTransition.Detach(metadata, keyspace);
            altered = altered with { Dropped = altered.Dropped.Clear() };
        }

        return Done(asked == keyspace.RequestedReplication ? WithKeyspace(metadata, altered) : MembershipTransition.Replicate(metadata, altered, asked));
    }

    private static ChangeOutcome Drop(ClusterMetadata metadata, DropKeyspace drop)
    {
        return metadata.Keyspaces.TryGetValue(drop.Name, out var keyspace) ? Done(DropTransition.Drop(metadata, keyspace, drop.DroppedAt))
            : drop.IfExists ? NothingToDo(metadata)
            : UnknownKeyspace(metadata, drop.Name);
    }

    private static ChangeOutcome Create(ClusterMetadata metadata, CreateTable create)
    {
        var table = create.Table;
        if (!metadata.Keyspaces.TryGetValue(table.Keyspace, out var keyspace))
        {
            return UnknownKeyspace(metadata, table.Keyspace);
        }

        if (keyspace.Tables.ContainsKey(table.Name))
        {
            return create.IfNotExists
                ? NothingToDo(metadata)
                : Refused(metadata, ChangeRefusal.TableExists, $"Table '{table.Keyspace}.{table.Name}' already exists");
        }

        table = TypeChanges.Current(keyspace, table);
        if ((SchemaNames.TableProblem(table.Name, metadata.FormatLevel) ?? SchemaRules.TableProblem(table)
            ?? AddWins.Problem(keyspace, table) ?? SchemaRules.CounterProblem(keyspace, table)
            ?? TypeChanges.UnknownType(keyspace, table) ?? IdProblem(metadata, table)
            ?? PositionComments.Problem(null, table, metadata)) is { } problem)
        {
            return Refused(metadata, ChangeRefusal.Invalid, problem);
        }

        if (metadata.Keyspaces.Values.Sum(k => k.Tables.Count) >= Limits.TablesMax)
        {
            return Refused(metadata, ChangeRefusal.LimitReached, $"The cluster has {Limits.TablesMax} tables already, the most allowed");
        }

        return WithNewStorageId(metadata, keyspace, table);
    }

    private static ChangeOutcome Alter(ClusterMetadata metadata, AlterTable alter)
    {
        if (!metadata.Keyspaces.TryGetValue(alter.Keyspace, out var keyspace))
        {
            return alter.IfExists ? NothingToDo(metadata) : UnknownKeyspace(metadata, alter.Keyspace);
        }

        if (!keyspace.Tables.TryGetValue(alter.Name, out var table))
        {
            return alter.IfExists ? NothingToDo(metadata) : UnknownTable(metadata, alter.Keyspace, alter.Name);
        }

        var (altered, problem) = TableAlterations.Apply(table, alter.Alteration);
        altered = TypeChanges.Current(keyspace, FeedTransition.WithPeriod(table, altered, metadata.FormatLevel));
        problem ??= table.Feed is null && altered.Feed is not null ? IdProblem(metadata, altered) : null;
        problem ??= PositionComments.Problem(table, altered, metadata);
        if ((problem ?? SchemaRules.TableProblem(altered) ?? AddWins.Problem(keyspace, altered)
            ?? TypeChanges.UnknownType(keyspace, altered)) is { } refusal)
        {
            return Refused(metadata, ChangeRefusal.Invalid, refusal);
        }

        return ReferenceEquals(altered, table) ? NothingToDo(metadata) : Done(WithKeyspace(metadata, keyspace with { Tables = keyspace.Tables.SetItem(table.Name, altered) }));
    }

    private static ChangeOutcome Create(ClusterMetadata metadata, CreateIndex create)
    {
        if (!metadata.Keyspaces.TryGetValue(create.Keyspace, out var keyspace))
        {
            return UnknownKeyspace(metadata, create.Keyspace);
        }

        if (!keyspace.Tables.TryGetValue(create.Table, out var table))
        {
            return UnknownTable(metadata, create.Keyspace, create.Table);
        }

        var numbered = create with { Index = create.Index with { StorageId = new StorageId(metadata.NextStorageId) } };
        var (changed, problem) = IndexChanges.Create(keyspace, table, numbered);
        return problem is not null ? Refused(metadata, ChangeRefusal.Invalid, problem)
            : ReferenceEquals(changed, table) ? NothingToDo(metadata)
            : metadata.NextStorageId == uint.MaxValue ? NoStorageIds(metadata)
            : Done(WithKeyspace(metadata with { NextStorageId = metadata.NextStorageId + 1 }, keyspace with { Tables = keyspace.Tables.SetItem(table.Name, changed) }));
    }

    private static (KeyspaceSchema, string?) Drop(KeyspaceSchema keyspace, DropIndex drop) => IndexChanges.Find(keyspace, drop.Name) is { } table
        ? (keyspace with { Tables = keyspace.Tables.SetItem(table.Name, table.WithIndexes(table.Indexes.Remove(drop.Name))) }, null)
        : (keyspace, drop.IfExists ? null : $"Index '{keyspace.Name}.{Quoted.Of(drop.Name)}' doesn't exist");

    private static ChangeOutcome Drop(ClusterMetadata metadata, DropTable drop)
    {
        if (!metadata.Keyspaces.TryGetValue(drop.Keyspace, out var keyspace))
        {
            return drop.IfExists ? NothingToDo(metadata) : UnknownKeyspace(metadata, drop.Keyspace);
        }

        if (!keyspace.Tables.TryGetValue(drop.Name, out var table))
        {
            return drop.IfExists ? NothingToDo(metadata) : UnknownTable(metadata, drop.Keyspace, drop.Name);
        }

        var left = keyspace with { Tables = keyspace.Tables.Remove(drop.Name) };
        return Done(WithKeyspace(metadata, DropTransition.Keep(left, table, metadata.Epoch, drop.DroppedAt)));
    }

    private static ChangeOutcome Truncate(ClusterMetadata metadata, TruncateTable truncate)
    {
        if (!metadata.Keyspaces.TryGetValue(truncate.Keyspace, out var keyspace))
        {
            return UnknownKeyspace(metadata, truncate.Keyspace);
        }

        if (!keyspace.Tables.TryGetValue(truncate.Name, out var table))
        {
            return UnknownTable(metadata, truncate.Keyspace, truncate.Name);
        }

        if (table.Options.Feed is { IsOn: true })
        {
            return Refused(
                metadata,
                ChangeRefusal.Invalid,
                $"Table {table.Keyspace}.{table.Name} cannot be truncated while its feed is on: the feed's readers would keep the rows. "
                + "Delete them, or turn the feed off first");
        }

        // The feed stays with the table, not with its old rows.
        var old = table.WithOptions(Companions.WithoutHistory(table.Options));
        return WithNewStorageId(metadata, DropTransition.Keep(keyspace, old, metadata.Epoch, truncate.DroppedAt, isTruncated: true), table);
    }

    private static ChangeOutcome Change(ClusterMetadata metadata, string name, bool ifExists, Func<KeyspaceSchema, (KeyspaceSchema Changed, string? Problem)> change)
    {
        if (!metadata.Keyspaces.TryGetValue(name, out var keyspace))
        {
            return ifExists ? NothingToDo(metadata) : UnknownKeyspace(metadata, name);
        }

        var (changed, problem) = change(keyspace);
        return problem is not null ? Refused(metadata, ChangeRefusal.Invalid, problem)
            : ReferenceEquals(changed, keyspace) ? NothingToDo(metadata)
            : Done(WithKeyspace(metadata, changed));
    }

    private static ChangeOutcome WithNewStorageId(ClusterMetadata metadata, KeyspaceSchema keyspace, TableSchema table)
    {
        // Ids are never reused, so they run out after about four billion tables.
        if (metadata.NextStorageId >= uint.MaxValue - table.Indexes.Count)
        {
            return NoStorageIds(metadata);
        }

        var next = metadata.NextStorageId;
        var stored = table.WithStorageId(new StorageId(next++));
        stored = stored.WithIndexes(table.Indexes.SetItems(table.Indexes.Select(pair => KeyValuePair.Create(pair.Key, pair.Value with { StorageId = new StorageId(next++) }))));
        metadata = metadata with { NextStorageId = next };
        return Done(WithKeyspace(metadata, keyspace with { Tables = keyspace.Tables.SetItem(table.Name, stored) }));
    }

    private static string? IdProblem(ClusterMetadata metadata, TableSchema table) =>
        metadata.FormatLevel >= TableIds.Since ? new TableIds(metadata).Problem(table) : null;

    private static ClusterMetadata WithKeyspace(ClusterMetadata metadata, KeyspaceSchema keyspace) =>
        metadata with { Keyspaces = metadata.Keyspaces.SetItem(keyspace.Name, keyspace) };

    private static ChangeOutcome UnknownKeyspace(ClusterMetadata metadata, string name) =>
        Refused(metadata, ChangeRefusal.KeyspaceUnknown, $"Keyspace '{name}' does not exist");

    private static ChangeOutcome UnknownTable(ClusterMetadata metadata, string keyspace, string name) =>
        Refused(metadata, ChangeRefusal.TableUnknown, $"Table '{keyspace}.{name}' does not exist");
}
