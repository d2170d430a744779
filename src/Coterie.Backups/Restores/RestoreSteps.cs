using System.Globalization;
using Coterie.Backups.Catalog;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Backups.Restores;

/// <summary>The remaining steps of a restore plan in the current cluster: all of them, or the rest of an interrupted restore.</summary>
/// <remarks>Invariant: from the creation of its first table until it ends, a restore always has a table with a <see cref="RestoreMark"/>, because the next
/// table is created before the previous one is unmarked. The ids of the restore's finished tables can be derived from the marked table's id. Finished tables
/// are never touched again, because clients may have written to them.</remarks>
internal sealed class RestoreSteps
{
    private const int NamedMax = 10;

    /// <summary>The name suffix of a replacement table while it is being filled. A number is appended if the name is taken.</summary>
    private const string BesideSuffix = "_restored";

    private readonly RestorePlan _plan;
    private readonly ClusterMetadata _cluster;
    private readonly TableIds _ids;
    private readonly List<RestoreStep> _left = [];
    private readonly List<RestoredTable> _finished = [];

    /// <param name="newRun">A random id, from which the ids of the tables are derived unless an earlier command has begun.</param>
    public RestoreSteps(RestorePlan plan, ClusterMetadata cluster, Guid newRun)
    {
        (_plan, _cluster, _ids) = (plan, cluster, new TableIds(cluster));
        var begun = plan.Tables.ToDictionary(static table => table, table => MarkedFor(table).FirstOrDefault(there => IsOf(there.Id, table, there)));
        var runs = begun.Values.OfType<TableSchema>().Select(static there => there.Id).ToList();
        IsResumed = runs.Count > 0;
        var run = IsResumed ? runs[0] : newRun;
        var names = plan.Tables.Select(static table => (table.Schema.Keyspace, table.Name)).ToHashSet();
        foreach (var table in plan.Tables)
        {
            if (begun[table] is { } marked)
            {
                _left.Add(new RestoreStep(table, marked.Name, marked.Id, MarkOf(table), HasRows: !RestoreMark.IsFilling(marked)));
            }
            else if (Named(table) is { } there && !RestoreMark.IsFilling(there) && runs.Exists(one => IsOf(one, table, there)))
            {
                _finished.Add(table);
            }
            else
            {
                _left.Add(new RestoreStep(table, plan.Replaces ? TemporaryNameFor(table, names) : table.Name, IdOf(run, table), MarkOf(table), HasRows: false));
            }
        }
    }

    public RestorePlan Plan => _plan;

    /// <summary>Whether this resumes an interrupted restore.</summary>
    public bool IsResumed { get; }

    public IReadOnlyList<RestoreStep> Left => _left;

    /// <summary>Notes on results that the operator may not expect.</summary>
    public IReadOnlyList<string> Notes =>
    [
        .. IsResumed ? [$"resuming an interrupted restore from the backup {_plan.Backup}"] : Array.Empty<string>(),
        .. _finished.Select(static table => $"{table.FullName} was already restored, and is left as it is"),
        .. _plan.Notes,
        .. _plan.Keyspaces.Select(ReplicationNote).OfType<string>(),
        .. _plan.Keyspaces.Select(ConsistencyNote).OfType<string>(),
    ];

    /// <summary>Returns the steps for the backup that an interrupted run of this request used, or else for the latest one.</summary>
    /// <param name="read">Reads the parts of the named backup, or of the latest if the name is null.</param>
    /// <exception cref="BackupException">There is no backup with these tables.</exception>
    public static async Task<RestoreSteps> OfAsync(
        RestoreRequest request, ClusterMetadata cluster, Guid newRun, Func<string?, Task<IReadOnlyList<BackupPart>>> read)
    {
        foreach (var backup in RestoreMark.TablesOf(cluster).Select(static table => RestoreMark.Of(table)?.Backup).OfType<string>().Distinct())
        {
            try
            {
                if (From(await read(backup)) is { IsResumed: true } begun)
                {
                    return begun;
                }
            }
            catch (BackupException)
            {
                // Skip this backup: the marker may belong to another restore. If it belongs to this restore, Check refuses to mix two backups.
            }
        }

        return From(await read(null));

        RestoreSteps From(IReadOnlyList<BackupPart> parts) => new(RestorePlan.Of(request, parts), cluster, newRun);
    }

    /// <summary>Checks that nothing in the cluster blocks the restore and that the backup is complete.</summary>
    /// <exception cref="BackupException">The check failed; the message says what to do.</exception>
    public void Check()
    {
        _plan.CheckTables();
        foreach (var step in _left)
        {
            if (MarkedFor(step.Table).FirstOrDefault(there => there.Id != step.Id && RestoreMark.IsFilling(there)) is { } other)
            {
                throw new BackupException(
                    $"{other.Keyspace}.{other.Name} is half restored from the backup {RestoreMark.Of(other)!.Backup}, and this command cannot resume it: "
                    + $"repeat the original command if that backup is still there, or drop {other.Keyspace}.{other.Name} to start over");
            }
        }

        var taken = _left.Where(step => _cluster.Table(step.Table.Schema.Keyspace, step.Target) is { } there && there.Id != step.Id).Select(static step => step.Table.FullName).ToList();
        if (taken.Count > 0)
        {
            throw new BackupException(
                $"the cluster already has {string.Join(", ", taken.Take(NamedMax))}"
                + (taken.Count > NamedMax ? $", and {taken.Count - NamedMax} more" : "")
                + ": replace what is there (--replace), or restore one table under another name (--as)"
                + (_plan.HasRoles ? ". If only the roles are left to restore, add --without-tables" : ""));
        }

        foreach (var table in _left.Where(static step => !step.HasRows).Select(static step => step.Table.Schema))
        {
            // Missing types will be created as they are defined in the backup.
            if (_cluster.Keyspaces.TryGetValue(table.Keyspace, out var keyspace))
            {
                CheckTypes(keyspace with { Types = _plan.Metadata.Keyspaces[table.Keyspace].Types.SetItems(keyspace.Types) }, table);
            }
        }

        _plan.CheckParts();
    }

    /// <exception cref="TableRestoreException">The table's rows cannot be read with the keyspace's types.</exception>
    public static void CheckTypes(KeyspaceSchema keyspace, TableSchema table)
    {
        if (DroppedTypes.Problem(keyspace, table) is { } problem)
        {
            throw new TableRestoreException($"{table.Keyspace}.{table.Name} cannot be restored. {problem}");
        }
    }

    /// <summary>Runs all steps. A table that cannot be created, filled or finished does not stop the others.</summary>
    /// <param name="fill">Writes the rows of the step at the given index in <see cref="Left"/> to the given table.</param>
    /// <param name="finished">Called with the index of each step that finishes.</param>
    /// <exception cref="BackupException">Some table has failed, or the schema cannot be changed now.</exception>
    public async Task RunAsync(RestoredSchema schema, Func<int, TableSchema, Task> fill, Action<int> finished, CancellationToken cancellationToken)
    {
        var failures = new List<string>();
        foreach (var keyspace in _plan.Keyspaces.Except(_plan.Tables.Select(static table => table.Schema.Keyspace)))
        {
            await TryAsync(() => schema.CreateKeyspaceAsync(_plan.Metadata.Keyspaces[keyspace], cancellationToken));
        }

        var (place, table) = await CreateNextAsync(0);
        while (place < _left.Count)
        {
            var isFilled = table is null || await TryAsync(() => fill(place, table));
            if (table is not null)
            {
                schema.CheckNotStopped(table);
            }

            var next = await CreateNextAsync(place + 1);
            if (isFilled && await TryAsync(() => schema.FinishAsync(_left[place], table, cancellationToken)))
            {
                finished(place);
            }

            (place, table) = next;
        }

        if (failures.Count > 0)
        {
            throw new BackupException(
                string.Join(". ", failures.Take(NamedMax)) + (failures.Count > NamedMax ? $". {failures.Count - NamedMax} more failed" : ""));
        }

        async Task<bool> TryAsync(Func<Task> change)
        {
            try
            {
                await change();
                return true;
            }
            catch (TableRestoreException failure)
            {
                failures.Add(failure.Message);
                return false;
            }
        }

        // Returns the first step from this one on whose table exists afterwards, and that table unless it has its rows already.
        async Task<(int Place, TableSchema? Table)> CreateNextAsync(int from)
        {
            for (; from < _left.Count && !_left[from].HasRows; from++)
            {
                try
                {
                    return (from, await schema.CreateAsync(_left[from], cancellationToken));
                }
                catch (TableRestoreException failure)
                {
                    // This may leave no marked table from which to resume.
                    failures.Add($"{failure.Message.TrimEnd('.')}. Restore {_left[from].Table.FullName} with --table once that is mended");
                }
            }

            return (from, null);
        }
    }

    private TableSchema? Named(RestoredTable table) => _cluster.Table(table.Schema.Keyspace, table.Name);

    private RestoreMark MarkOf(RestoredTable table) => new(_plan.Backup, _plan.Replaces ? table.Name : null);

    /// <summary>Returns the tables that an earlier restore, of any backup, has marked as being restored under this table's final name.</summary>
    private IEnumerable<TableSchema> MarkedFor(RestoredTable table) => (_cluster.Keyspaces.GetValueOrDefault(table.Schema.Keyspace)?.Tables.Values ?? [])
        .Where(there => RestoreMark.Of(there) is { } mark && (_plan.Replaces ? mark.Replaces == table.Name : mark.Replaces is null && there.Name == table.Name));

    private bool IsOf(Guid run, RestoredTable table, TableSchema there) => there.Id == IdOf(run, table);

    /// <summary>If this run has restored the table before, and that one was dropped with its feed, the table gets another id.</summary>
    private Guid IdOf(Guid run, RestoredTable table)
    {
        var id = RestoreMark.IdOf(run, $"{_plan.Backup} {table.Schema.Id} {table.Schema.StorageId.Value} {table.FullName}");
        while (_ids.IsOfDroppedFeed(id))
        {
            id = RestoreMark.IdOf(run, id.ToString());
        }

        return id;
    }

    /// <param name="names">The names that the restore already uses. The new name is added to them.</param>
    private string TemporaryNameFor(RestoredTable table, HashSet<(string Keyspace, string Name)> names)
    {
        for (var number = 1; ; number++)
        {
            var suffix = number == 1 ? BesideSuffix : string.Create(CultureInfo.InvariantCulture, $"{BesideSuffix}{number}");
            var name = table.Name[..Math.Min(table.Name.Length, Limits.TableNameLengthMax - suffix.Length)] + suffix;
            if (_cluster.Table(table.Schema.Keyspace, name) is null && names.Add((table.Schema.Keyspace, name)))
            {
                return name;
            }
        }
    }

    private string? ConsistencyNote(string keyspace)
    {
        var (then, now) = (_plan.Metadata.Keyspaces[keyspace], _cluster.Keyspaces.GetValueOrDefault(keyspace));
        return now is null || now.Consistency == then.Consistency
            ? null
            : $"keyspace {keyspace} has consistency = '{Of(now)}' here, and had '{Of(then)}' in the backup";

        static string Of(KeyspaceSchema schema) => schema.IsLeaderBased ? "global" : "eventual";
    }

    /// <summary>
    /// Returns a note if the replication differs from the backup's. Existing keyspaces are checked too, because an interrupted command may
    /// have created one without reporting it.
    /// </summary>
    private string? ReplicationNote(string keyspace)
    {
        var then = _plan.Metadata.Keyspaces[keyspace];
        var now = _cluster.Keyspaces.GetValueOrDefault(keyspace) ?? ReplicationFit.Of(then, _cluster);
        return now.RequestedReplication == then.RequestedReplication ? null
            : $"keyspace {keyspace} has {ReplicationFit.Describe(now.RequestedReplication)} here, "
                + $"and had {ReplicationFit.Describe(then.RequestedReplication)} in the backup: "
                + (now.Provisional.IsEmpty ? "ALTER KEYSPACE changes that" : "it gets three copies once there are three machines");
    }
}

/// <param name="Target">The name of the table that receives the rows.</param>
/// <param name="Id">The id of the target table.</param>
/// <param name="HasRows">True if the table has all rows and its final name, so that only its marker is left to remove.</param>
internal sealed record RestoreStep(RestoredTable Table, string Target, Guid Id, RestoreMark Mark, bool HasRows);
