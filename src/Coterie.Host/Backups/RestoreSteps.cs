using System.Globalization;
using Coterie.Model;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Host.Backups;

/// <summary>What is left to do of a plan in the cluster as it is: all of it, or the rest of a restore that was broken off.</summary>
/// <remarks>
/// Invariant: from its first table until its end a restore has a table with a <see cref="RestoreMark"/>, since the next one is made before the last loses its mark. By the id of that table it knows
/// those that it has finished, and never touches them again: clients may have written to them.
/// </remarks>
internal sealed class RestoreSteps
{
    private const int NamedMax = 10;

    /// <summary>Of the table beside the one that it will replace, until it has all rows. A number follows if the name is in use.</summary>
    private const string BesideSuffix = "_restored";

    private readonly RestorePlan _plan;
    private readonly ClusterMetadata _cluster;
    private readonly List<RestoreStep> _left = [];
    private readonly List<RestoredTable> _finished = [];

    public RestoreSteps(RestorePlan plan, ClusterMetadata cluster)
    {
        (_plan, _cluster) = (plan, cluster);
        var begun = plan.Tables.ToDictionary(static table => table, table => MarkedFor(table).FirstOrDefault(there => IsOf(there.Id, table, there)));
        var runs = begun.Values.OfType<TableSchema>().Select(static there => there.Id).ToList();
        GoesOn = runs.Count > 0;
        var run = GoesOn ? runs[0] : Guid.NewGuid();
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
                _left.Add(new RestoreStep(table, plan.Replaces ? Beside(table, names) : table.Name, IdOf(run, table), MarkOf(table), HasRows: false));
            }
        }
    }

    public RestorePlan Plan => _plan;

    /// <summary>Whether the plan was begun before.</summary>
    public bool GoesOn { get; }

    public IReadOnlyList<RestoreStep> Left => _left;

    /// <summary>What the operator may not expect.</summary>
    public IReadOnlyList<string> Notes =>
    [
        .. GoesOn ? [$"resuming an interrupted restore from the backup {_plan.Backup}"] : Array.Empty<string>(),
        .. _finished.Select(static table => $"{table.FullName} was already restored, and is left as it is"),
        .. _plan.Notes,
        .. _plan.Tables.Select(static table => table.Schema.Keyspace).Distinct().Select(ReplicationNote).OfType<string>(),
    ];

    /// <summary>Those of the backup with which the request was begun, if it was broken off; otherwise of the one that it means now.</summary>
    /// <param name="read">The parts of the backup with this name; with null, of the latest.</param>
    /// <exception cref="BackupException">There is no backup with these tables.</exception>
    public static RestoreSteps Of(RestoreRequest request, ClusterMetadata cluster, Func<string?, IReadOnlyList<BackupPart>> read)
    {
        foreach (var backup in RestoreMark.TablesOf(cluster).Select(static table => RestoreMark.Of(table)?.Backup).OfType<string>().Distinct())
        {
            try
            {
                if (From(read(backup)) is { GoesOn: true } begun)
                {
                    return begun;
                }
            }
            catch (BackupException)
            {
                // The mark may be another restore's. If it is this one's, Check refuses to mix two backups.
            }
        }

        return From(read(null));

        RestoreSteps From(IReadOnlyList<BackupPart> parts) => new(new RestorePlan(request, parts, parts.MaxBy(static part => part.Metadata.Epoch)!.Metadata), cluster);
    }

    /// <summary>That nothing is in the way, and all is there.</summary>
    /// <exception cref="BackupException">It is not so; the message says what to do.</exception>
    public void Check()
    {
        if (_plan.Replaces && _cluster.FormatLevel < MembershipChange.Since)
        {
            throw new BackupException("--replace needs format level 7: coterie format shows what keeps the cluster below it");
        }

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
            throw new BackupException($"the cluster already has {string.Join(", ", taken.Take(NamedMax))}{(taken.Count > NamedMax ? $", and {taken.Count - NamedMax} more" : "")}: replace what is there (--replace), or restore one table under another name (--as)");
        }

        foreach (var table in _left.Where(static step => !step.HasRows).Select(static step => step.Table.Schema))
        {
            // Types that are missing will be made as the backup has them.
            if (_cluster.Keyspaces.TryGetValue(table.Keyspace, out var keyspace))
            {
                CheckTypes(keyspace with { Types = _plan.Metadata.Keyspaces[table.Keyspace].Types.SetItems(keyspace.Types) }, table);
            }
        }

        _plan.CheckParts();
    }

    /// <exception cref="BackupException">The table's rows cannot be read with the keyspace's types.</exception>
    public static void CheckTypes(KeyspaceSchema keyspace, TableSchema table)
    {
        if (DroppedTypes.Problem(keyspace, table) is { } problem)
        {
            throw new BackupException($"{table.Keyspace}.{table.Name} cannot be restored. {problem}");
        }
    }

    /// <param name="fill">Writes the rows of the step at this place in <see cref="Left"/> into the table.</param>
    /// <param name="finished">Told of the place of each step that is done.</param>
    /// <exception cref="BackupException">The cluster refuses something.</exception>
    public async Task RunAsync(RestoredSchema schema, Func<int, TableSchema, Task> fill, Action<int> finished, CancellationToken cancellationToken)
    {
        var table = await CreateAsync(0);
        for (var i = 0; i < _left.Count; i++)
        {
            if (table is not null)
            {
                await fill(i, table);
            }

            var next = await CreateAsync(i + 1);
            await schema.FinishAsync(_left[i], table, cancellationToken);
            finished(i);
            table = next;
        }

        async Task<TableSchema?> CreateAsync(int place) => place < _left.Count && !_left[place].HasRows ? await schema.CreateAsync(_left[place], cancellationToken) : null;
    }

    private TableSchema? Named(RestoredTable table) => _cluster.Table(table.Schema.Keyspace, table.Name);

    private RestoreMark MarkOf(RestoredTable table) => new(_plan.Backup, _plan.Replaces ? table.Name : null);

    /// <summary>The tables that a command like this one has begun for the name, from whatever backup.</summary>
    private IEnumerable<TableSchema> MarkedFor(RestoredTable table) => (_cluster.Keyspaces.GetValueOrDefault(table.Schema.Keyspace)?.Tables.Values ?? [])
        .Where(there => RestoreMark.Of(there) is { } mark && (_plan.Replaces ? mark.Replaces == table.Name : mark.Replaces is null && there.Name == table.Name));

    private bool IsOf(Guid run, RestoredTable table, TableSchema there) => there.Id == IdOf(run, table);

    private Guid IdOf(Guid run, RestoredTable table) => RestoreMark.IdOf(run, $"{_plan.Backup} {table.Schema.Id} {table.Schema.StorageId.Value} {table.FullName}");

    /// <param name="names">That the restore needs; the new one is added.</param>
    private string Beside(RestoredTable table, HashSet<(string Keyspace, string Name)> names)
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

    /// <summary>Also of a keyspace that is there: a command that was broken off may have made it, and told nobody.</summary>
    private string? ReplicationNote(string keyspace)
    {
        var then = _plan.Metadata.Keyspaces[keyspace].Asked;
        var now = _cluster.Keyspaces.GetValueOrDefault(keyspace)?.Asked ?? ReplicationFit.Of(then, _cluster);
        return now == then ? null : $"keyspace {keyspace} has {ReplicationFit.Describe(now)} here, and had {ReplicationFit.Describe(then)} in the backup: ALTER KEYSPACE changes that";
    }
}

/// <param name="Target">The name of the table that the rows go into.</param>
/// <param name="Id">Of that table.</param>
/// <param name="HasRows">It has them all and is in its place: only its mark is left to remove.</param>
internal sealed record RestoreStep(RestoredTable Table, string Target, Guid Id, RestoreMark Mark, bool HasRows);
