using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;
using Coterie.Model.Threading;

namespace Coterie.Backups.Restores;

/// <summary>
/// Restores tables from a backup into this node's cluster, which may have any number of nodes. It creates new tables and has all nodes fill
/// them, because in the existing tables newer tombstones would shadow the restored rows.
/// </summary>
internal sealed class RestoreRun(RestoreRequest request, BackupContext node, RestoreWorker worker)
{
    private readonly TrackedLock _lock = new();
    private readonly List<TableProgress> _tables = [];
    private string _backup = "";
    private IReadOnlyList<string> _notes = [];
    private string? _failure;
    private bool _isDone;

    /// <inheritdoc cref="RestoredSchema.PreparedTable"/>
    public Guid? PreparedTable { get; set; }

    /// <summary>Whether the run has ended with an error of the backup's store.</summary>
    public bool HasStoreFailed { get; private set; }

    public RestoreProgress Progress
    {
        get
        {
            using (_lock.Enter())
            {
                return new RestoreProgress(_backup, _isDone, _failure, [.. _tables], _notes);
            }
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        string? failure = null;
        try
        {
            // Run on the thread pool, because this reads files.
            await Tasks.RunAsync(() => RestoreAsync(cancellationToken));
        }
        catch (Exception exception)
        {
            // On any failure, report the reason to the operator.
            failure = exception is OperationCanceledException
                ? "this node is stopping; run the same command to resume when it is back"
                : exception.Message;
            HasStoreFailed = exception is IOException;
        }

        using (_lock.Enter())
        {
            (_failure, _isDone) = (failure, true);
        }
    }

    private async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var source = await BackupSource.OpenAsync(node.Storage.OpenStore, request.From, cancellationToken);
        await RestoredSchema.DecideEarlierChangesAsync(node.Changer, cancellationToken);
        var steps = await RestoreSteps.OfAsync(
            request, node.Metadata, node.Ids.NextGuid(),
            name => source.Catalog.ReadPartsAsync(Chosen(source, name).Folder, Note, cancellationToken));
        var plan = steps.Plan;
        using (_lock.Enter())
        {
            _backup = plan.Backup;
        }

        var backup = source.Backups.First(one => one.Folder == plan.Parts[0].BackupFolder);
        var isPassedOver = !source.Backups[0].Complete && source.Backups[0] != backup;
        if (!source.IsNamed && (request.At is not null || source.Backups.Count > 1 || backup.Kind != BackupKind.Manual))
        {
            Note($"the backup is {backup.Name}, which began at {BackupSource.Describe(backup.Began)} "
                + $"and ended at {BackupSource.Describe(backup.Ended)}"
                + (isPassedOver ? $"; {source.Backups[0].Name} is newer, but incomplete" : ""));
        }

        if (!source.IsNamed && await source.Catalog.ConflictAsync(cancellationToken) is { } conflict)
        {
            throw new BackupException($"name the backup, as in --from ADDRESS/NAME: {conflict}");
        }

        var before = node.Metadata;
        var access = request.Roles ? CheckedAccess(plan) : null;
        if (!request.WithoutTables)
        {
            await using var pin = await node.Pins.PinAsync(source.Catalog, backup.Folder, PreparedTable, cancellationToken);
            if (pin is null)
            {
                Note($"{source.Catalog.Store.Address} cannot be written, so the backup is not protected from expiring during the restore");
            }

            await RestoreTablesAsync(steps, cancellationToken);
        }

        var created =
            from table in plan.Tables
            let there = before.Table(table.Schema.Keyspace, table.Name)
            where request.As is null
                && (request.WithoutTables ? request.Tables.Count > 0 : there is null || (steps.IsResumed && !request.Replace))
            let hasKeyspace = !before.Keyspaces.ContainsKey(table.Schema.Keyspace)
                || (request.WithoutTables && request.Tables.Any(name => RestorePlan.IsKeyspaceOf(table.Schema, name)))
            from resource in (Resource[])[table.Resource, .. hasKeyspace ? ResourcesOf(table.Schema.Keyspace) : []]
            select resource;
        await (access?.RestoreAsync(created.ToHashSet(), isOfTables: request.Tables.Count > 0, cancellationToken) ?? Task.CompletedTask);
        NoteMissingGrants(plan, before, $"{source.Catalog.Store.Address}/{backup.Folder}");
    }

    private static Resource[] ResourcesOf(string keyspace) => [Resource.OfKeyspace(keyspace), Resource.AllTablesOf(keyspace)];

    /// <summary>
    /// Adds a note that lists the new keyspaces and the restored tables on which roles had permissions in the backup, but have none in this
    /// cluster.
    /// </summary>
    private void NoteMissingGrants(RestorePlan plan, ClusterMetadata before, string address)
    {
        var missing = GrantedIn(plan.Metadata).Except(GrantedIn(node.Metadata)).ToHashSet();
        var tables = plan.Tables
            .Where(table => table.Name == table.Schema.Name && node.Metadata.Table(table.Schema.Keyspace, table.Name) is not null).ToList();
        var keyspaces = tables.Select(static table => table.Schema.Keyspace).Distinct()
            .Where(name => !before.Keyspaces.ContainsKey(name) && missing.Overlaps(ResourcesOf(name))).ToList();
        var others = tables.Where(table => !keyspaces.Contains(table.Schema.Keyspace) && missing.Contains(table.Resource));
        if (string.Join(' ', keyspaces.Concat(others.Select(static table => table.FullName))) is { Length: > 0 } names)
        {
            Note($"no role has its permissions on {names}. This brings them back: "
                + $"coterie restore --from {address} --roles --without-tables --table {names}");
        }

        static IEnumerable<Resource> GrantedIn(ClusterMetadata metadata) => metadata.Roles.Values.SelectMany(static one => one.Grants.Keys);
    }

    /// <summary>Chooses the backup. Where clusters share an address, the last one may be of a cluster that was not meant.</summary>
    private BackupManifest Chosen(BackupSource source, string? name)
    {
        var chosen = source.Choose(name, request.At);
        return name is null && chosen.Cluster != node.ClusterId && source.Backups.Any(other => other.Cluster != chosen.Cluster)
            ? throw new BackupException(
                $"{request.From} has backups of several clusters, and the last, {chosen.Name}, is not of this one: add a backup's name")
            : chosen;
    }

    private RestoredAccess CheckedAccess(RestorePlan plan)
    {
        var part = plan.Parts.Where(static part => part.Description.Files is not null).MaxBy(static part => part.Metadata.Epoch)
            ?? throw new BackupException("a backup from before version 0.11.0 has no roles: restore it without --roles");
        var access = new RestoredAccess(node.Changer, () => node.Metadata, node.Ids, part.Metadata, withKeys: !request.WithoutKeys, Note);
        access.Check(node.Storage.CanDecrypt);
        return access;
    }

    private async Task RestoreTablesAsync(RestoreSteps steps, CancellationToken cancellationToken)
    {
        var plan = steps.Plan;
        steps.Check();
        var notes = steps.Notes;
        using (_lock.Enter())
        {
            _notes = [.. _notes, .. notes];
            _tables.AddRange(steps.Left.Select(static step => new TableProgress(step.Table.FullName, 0, 0, Done: false)));
        }

        var team = new RestoreTeam(node, worker, RestoreSource.Of(node.Ids.NextGuid(), plan), plan.Parts);
        await using var scheduler = new SliceScheduler(team, node.Time, Note);
        var schema = new RestoredSchema(node.Changer, () => node.Metadata, plan.Metadata, node.Time, Note)
        {
            PreparedTable = PreparedTable,
        };
        await steps.RunAsync(
            schema, (place, created) => FillAsync(place, steps, schema, created, scheduler, cancellationToken), Finish, cancellationToken);
    }

    private async Task FillAsync(
        int place, RestoreSteps steps, RestoredSchema schema, TableSchema created, SliceScheduler scheduler,
        CancellationToken cancellationToken)
    {
        var parts = steps.Plan.Parts.Select(static part => part.Node).ToList();
        var losses = await RestoreBasis.AskLossesAsync(node, cancellationToken);
        while (true)
        {
            var basis = RestoreBasis.IfKnown(created.StorageId, parts, node.Metadata, losses);
            await CopyAsync(place, steps, schema, created, basis, scheduler, cancellationToken);
            (var before, losses) = (losses, await RestoreBasis.AskLossesAsync(node, cancellationToken));
            if (!RestoreBasis.HasNewLoss(before, losses))
            {
                return;
            }

            Note($"a node lost writes while {steps.Left[place].Table.FullName} was filled, so all its rows are written again");
        }
    }

    private async Task CopyAsync(
        int place, RestoreSteps steps, RestoredSchema schema, TableSchema created, string? basis, SliceScheduler scheduler,
        CancellationToken cancellationToken)
    {
        var (step, parts) = (steps.Left[place], steps.Plan.Parts);
        var done = basis is null ? Token.Minimum : RestoreMark.DoneOf(created, basis);
        var count = TableSlices.CountOf(parts, step.Table.Schema.StorageId, Math.Max(1, scheduler.Workers.Count));
        var slices = new TableSlices(step.Table.Schema.StorageId, created.StorageId, done, count);
        if (done != Token.Minimum)
        {
            Note($"{step.Table.FullName} continues at {(int)(100 * slices.Fraction)} %; earlier rows are not counted again");
        }

        var checkpoints = new RestoreCheckpoints(node.Time);
        await scheduler.RunAsync(slices, AdvanceAsync, cancellationToken);

        Task AdvanceAsync()
        {
            schema.CheckNotStopped(created);
            using (_lock.Enter())
            {
                _tables[place] = _tables[place] with { Rows = slices.Rows, Fraction = slices.Fraction };
            }

            // Record no position once damage has cost rows. A later command without --incomplete would resume after the gap, and not report
            // it.
            return basis is not null && !slices.LacksRows && slices.Current is { } current && checkpoints.Pass(current) is { } token
                ? schema.MarkAsync(step, basis, token, cancellationToken)
                : Task.CompletedTask;
        }
    }

    private void Note(string note)
    {
        using (_lock.Enter())
        {
            _notes = _notes.Contains(note) ? _notes : [.. _notes, note];
        }
    }

    private void Finish(int place)
    {
        using (_lock.Enter())
        {
            _tables[place] = _tables[place] with { Fraction = 1, Done = true };
        }
    }
}
