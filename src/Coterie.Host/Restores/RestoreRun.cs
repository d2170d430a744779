using System.Security.Cryptography;
using System.Text;
using Coterie.Cluster.Metadata;
using Coterie.Host.Access;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Node;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Restores;

/// <summary>
/// Restores tables from a backup into this node's cluster, of any size: merges the rows of all replicas as a read would, and writes the
/// live data to new tables. In the old tables, newer tombstones would shadow the restored rows.
/// </summary>
internal sealed class RestoreRun(
    RestoreRequest request, CoterieNode node, ObjectStoreFactory objectStores, KeyFile? keyFile, TimeProvider time, ILogger logger)
{
    /// <summary>Larger rows are split into several mutations.</summary>
    private const int RowBytesMax = 1024 * 1024;

    /// <summary>
    /// The row size limit for leader-based keyspaces. The leader timestamps each mutation, and list order depends on that timestamp, so a
    /// row is not split as long as it fits in one mutation with its keys.
    /// </summary>
    private const int LeaderRowBytesMax = Limits.MutationBytesMax - (1024 * 1024);

    private readonly TrackedLock _lock = new();
    private readonly List<TableProgress> _tables = [];
    private string _backup = "";
    private IReadOnlyList<string> _notes = [];
    private string? _failure;
    private bool _isDone;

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
        // Yield first: the caller holds a lock, and messages must not be sent while a lock is held.
        await Task.Yield();
        string? failure = null;
        try
        {
            // Run on the thread pool, because this reads files.
            await Task.Run(() => RestoreAsync(cancellationToken), cancellationToken);
        }
        catch (Exception exception)
        {
            // On any failure, report the reason to the operator.
            failure = exception is OperationCanceledException ? "this node is stopping; run the same command to resume when it is back" : exception.Message;
        }

        using (_lock.Enter())
        {
            (_failure, _isDone) = (failure, true);
        }
    }

    private async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var changer = node.MetadataChanger ?? throw new BackupException("this node is not yet a member of its cluster");
        var source = await BackupSource.OpenAsync(objectStores.Open, request.From, cancellationToken);
        var steps = await RestoreSteps.OfAsync(
            request, node.Metadata, name => source.Catalog.ReadPartsAsync(source.Choose(name, request.At).Folder, Note, cancellationToken));
        var plan = steps.Plan;
        using (_lock.Enter())
        {
            _backup = plan.Backup;
        }

        var backup = source.Backups.First(one => one.Folder == plan.Parts[0].BackupFolder);
        var isPassedOver = !source.Backups[0].Complete && source.Backups[0] != backup;
        if (!source.IsNamed && (request.At is not null || isPassedOver || backup.Kind != BackupKind.Manual))
        {
            Note($"the backup is {backup.Name}, which began at {BackupSource.Describe(backup.Began)} "
                + $"and ended at {BackupSource.Describe(backup.Ended)}{(isPassedOver ? $"; {source.Backups[0].Name} is newer, but incomplete" : "")}");
        }

        var access = request.Roles ? CheckedAccess(changer, plan) : null;
        if (!request.WithoutTables)
        {
            await using var pin = await BackupPins.PinAsync(source.Catalog, backup.Folder, time, cancellationToken);
            if (pin is null)
            {
                Note($"{source.Catalog.Store.Address} cannot be written, so the backup is not protected from expiring during the restore");
            }

            await RestoreTablesAsync(changer, steps, cancellationToken);
        }

        var created = request is { WithoutTables: false, Replace: false, As: null } ? plan.Tables : [];
        await (access?.RestoreAsync(created.Select(static one => Resource.OfTable(one.Schema.Keyspace, one.Name)).ToHashSet(), cancellationToken)
            ?? Task.CompletedTask);
    }

    private RestoredAccess CheckedAccess(IMetadataChanger changer, RestorePlan plan)
    {
        var part = plan.Parts.Where(static part => part.Description.Files is not null).MaxBy(static part => part.Metadata.Epoch)
            ?? throw new BackupException("a backup from before version 0.11.0 has no roles: restore it without --roles");
        var access = new RestoredAccess(changer, () => node.Metadata, part.Metadata, withKeys: !request.WithoutKeys, Note);
        access.Check(keyFile);
        return access;
    }

    private async Task RestoreTablesAsync(IMetadataChanger changer, RestoreSteps steps, CancellationToken cancellationToken)
    {
        var plan = steps.Plan;
        steps.Check();
        var notes = steps.Notes;
        using (_lock.Enter())
        {
            _notes = [.. _notes, .. notes];
            _tables.AddRange(steps.Left.Select(static step => new TableProgress(step.Table.FullName, 0, 0, Done: false)));
        }

        var stores = new Dictionary<NodeId, ClosedStore>();
        try
        {
            foreach (var part in plan.Parts)
            {
                stores.Add(part.Node, Open(part));
            }

            var schema = new RestoredSchema(changer, () => node.Metadata, plan.Metadata, time, Note);
            await steps.RunAsync(
                schema, (place, created) => FillAsync(place, steps, schema, created, stores, cancellationToken), Finish, cancellationToken);
        }
        finally
        {
            foreach (var store in stores.Values)
            {
                await store.DisposeAsync();
            }
        }
    }

    private ClosedStore Open(BackupPart part)
    {
        try
        {
            return ClosedStore.Open(part.LocalStorePath ?? throw new BackupException("only a directory can be restored"), RowMerge.Merge, logger);
        }
        catch (Exception exception) when (exception is StorageCorruptException or StorageFailedException or StorageTooNewException)
        {
            throw new BackupException($"the part of node {part.Node} cannot be read: {exception.Message}");
        }
    }

    private async Task FillAsync(
        int place, RestoreSteps steps, RestoredSchema schema, TableSchema created, Dictionary<NodeId, ClosedStore> stores,
        CancellationToken cancellationToken)
    {
        var table = steps.Left[place].Table.Schema;
        var keyspace = node.Metadata.Keyspaces[table.Keyspace];
        var basis = await RestoreBasis.AskAsync(node, created.StorageId, stores.Keys, cancellationToken);
        var done = basis is null ? Token.Minimum : RestoreMark.DoneOf(created, basis);
        if (done != Token.Minimum)
        {
            Note($"{steps.Left[place].Table.FullName} continues at {(int)(100 * FractionOf(done))} %; earlier rows are not counted again");
        }

        using var rows = new MergedRows([
            .. from source in steps.Plan.SourcesOf(table)
               let left = source.Ranges
                   .Where(range => range.End.Value > done.Value)
                   .Select(range => (range.After.Value > done.Value ? range.After : done, range.End))
               select new StoredRows(stores[source.Node], table.StorageId, left)]);
        var now = new CreationTime(time.GetUtcNow().ToUnixTimeMilliseconds());
        var content = RowContent.Of(table, created, Counted(table), keyspace.IsLeaderBased ? now : null);
        var living = new LiveRowMutations(
            rows, content, created.StorageId, now, keyspace.IsLeaderBased ? LeaderRowBytesMax : RowBytesMax);
        var checkpoints = new RestoreCheckpoints(time);
        await new RestoreWriter(node, keyspace, created, time).WriteAsync(living.Next, WrittenAsync, cancellationToken);

        Task WrittenAsync(RestorePage page)
        {
            Advance(place, page);
            return basis is not null && checkpoints.Pass(page.Last) is { } token
                ? schema.MarkAsync(steps.Left[place], basis, token, cancellationToken)
                : Task.CompletedTask;
        }
    }

    private void Note(string note)
    {
        using (_lock.Enter())
        {
            _notes = [.. _notes, note];
        }
    }

    private void Finish(int place)
    {
        using (_lock.Enter())
        {
            _tables[place] = _tables[place] with { Fraction = 1, Done = true };
        }
    }

    private void Advance(int place, RestorePage written)
    {
        var fraction = FractionOf(written.Last);
        using (_lock.Enter())
        {
            var table = _tables[place];
            _tables[place] = table with { Rows = table.Rows + written.Rows, Fraction = Math.Max(table.Fraction, fraction) };
        }
    }

    private static double FractionOf(Token token) => (token.Value - (double)long.MinValue) / Math.ScaleB(1, 64);

    private CountingId Counted(TableSchema table) => new(new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{_backup} {table.Id}")).AsSpan(0, 16)));
}
