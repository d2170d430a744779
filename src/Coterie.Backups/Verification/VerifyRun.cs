using Coterie.Backups.Catalog;
using Coterie.Backups.Restores;
using Coterie.Backups.Stores;
using Coterie.Host.Backups;
using Coterie.Model.Threading;
using Coterie.Storage;

namespace Coterie.Backups.Verification;

/// <summary>
/// Reads all objects of one backup, compares them with their checksums, and makes the plan of a restore. Each instance runs once.
/// </summary>
/// <param name="name">Null for the backup that a restore would choose.</param>
internal sealed class VerifyRun(BackupStorage storage, BackupPins pins, string address, string? name)
{
    private const int ProblemsMax = 1_000;

    /// <summary>The objects that are missing or have changed. One that only could not be read does not count.</summary>
    private readonly List<FileDamage> _damage = [];

    private volatile VerifyProgress _progress = new(name ?? "", Done: false, 0, 0, []);

    public VerifyProgress Progress => _progress;

    /// <summary>The <see cref="BackupPart.IdentityOf"/> of the files that the caller has found intact. They are not read again.</summary>
    public IReadOnlySet<string> Intact { get; init; } = new HashSet<string>();

    public Task RunAsync(CancellationToken cancellationToken) => ReportingAsync(async () =>
    {
        var source = await BackupSource.OpenAsync(storage.OpenStore, address, cancellationToken);
        await VerifyAsync(source.Catalog, source.Choose(name), cancellationToken);
    });

    /// <summary>Verifies a backup that the caller has listed.</summary>
    public Task RunAsync(BackupCatalog catalog, BackupManifest backup, CancellationToken cancellationToken) =>
        ReportingAsync(() => VerifyAsync(catalog, backup, cancellationToken));

    private async Task ReportingAsync(Func<Task> verify)
    {
        try
        {
            await verify();
        }
        catch (Exception exception)
        {
            // Whatever failed, the backup is not verified.
            Report(exception.Message);
        }

        _progress = _progress with { Done = true };
    }

    private async Task VerifyAsync(BackupCatalog catalog, BackupManifest backup, CancellationToken cancellationToken)
    {
        _progress = _progress with { Backup = backup.Name };
        await using var pin = await pins.PinAsync(catalog, backup.Folder, reader: null, cancellationToken);
        var parts = await ReadPartsAsync(catalog, backup, cancellationToken);
        _progress =
            _progress with { Bytes = parts.SelectMany(static part => part.Description.Files ?? []).Sum(static file => file.Length) };
        foreach (var part in parts)
        {
            if (part.Description.Files is null)
            {
                await ScanAsync(part, cancellationToken);
            }

            var levels = new PartLevels(part.Description.Files ?? []);
            foreach (var file in part.Description.Files ?? [])
            {
                await VerifyAsync(part, levels, file, cancellationToken);
            }
        }

        var plan = RestorePlan.Of(new RestoreRequest(address, []), parts);
        var isComplete = BackupCoverage.IsComplete(parts) && FileDamage.AreCovered(_damage, plan);

        // Set or clear the backup's "unusable" mark. Leave it as it is if a part is absent from a directory, because that part may be on
        // another machine.
        if (parts[0].Manifest is { Complete: true } stored && (catalog.Store is not ILocalStore || parts.Count == stored.Parts.Count))
        {
            await Tasks.EndOf(catalog.SetUnusableAsync(stored, isUnusable: !isComplete, cancellationToken));
        }

        if (backup.Origin == ManifestOrigin.Unfinished || parts[0].Manifest is { Complete: false } || !isComplete)
        {
            Report(backup.Origin == ManifestOrigin.Unfinished
                ? "its manifest is missing or damaged"
                : "it is incomplete: it has too few intact replicas of some ranges");
        }
        else
        {
            plan.CheckTables();
        }
    }

    private async Task<IReadOnlyList<BackupPart>> ReadPartsAsync(
        BackupCatalog catalog, BackupManifest backup, CancellationToken cancellationToken)
    {
        try
        {
            return await catalog.ReadPartsAsync(backup.Folder, Report, cancellationToken);
        }
        catch (BackupException) when (_progress.Problems.Count > 0 && (catalog.Store is not ILocalStore || backup.Parts.Count == 1))
        {
            // All parts are damaged.
            await Tasks.EndOf(catalog.SetUnusableAsync(backup, isUnusable: true, cancellationToken));
            throw;
        }
    }

    private async Task VerifyAsync(BackupPart part, PartLevels levels, PartFile file, CancellationToken cancellationToken)
    {
        try
        {
            if (!Intact.Contains(part.IdentityOf(file)))
            {
                await part.CopyAsync(file, Stream.Null, copied: null, cancellationToken);
            }
        }
        catch (Exception failure) when (failure is DamagedBackupException or IOException)
        {
            Report(failure.Message);
            _damage.AddRange(failure is DamagedBackupException ? [new FileDamage(part.Node, levels.ReachOf(file))] : []);

            // Mark the file, so that the next backup copies it again. Do so even if it was only unreadable, as an object in archive storage
            // is.
            if (file.Id is not null)
            {
                var mark = BackupLayout.Pooled(part.Description.Node, file) + BackupLayout.Damaged;
                await Tasks.EndOf(part.Store.WriteAsync(mark, [], cancellationToken));
            }
        }

        _progress = _progress with { BytesRead = _progress.BytesRead + file.Length };
    }

    /// <summary>
    /// Verifies a part from before version 0.11.0 by reading all its rows. Such a part has only RocksDB's checksums, which the read checks.
    /// </summary>
    private async Task ScanAsync(BackupPart part, CancellationToken cancellationToken)
    {
        var path = part.LocalStorePath ?? throw new BackupException("a backup from before version 0.11.0 can only be read in a directory");
        try
        {
            await using var store = storage.Disk.OpenStore(path, isPartial: false);
            await Task.Factory.StartNew(() => Scan(store), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        catch (Exception exception) when (exception is StorageCorruptException or StorageFailedException)
        {
            Report(exception.Message);
            _damage.Add(new FileDamage(part.Node, Rows: null));
        }

        _progress = _progress with { BytesRead = _progress.BytesRead + new DirectoryInfo(path).GetFiles().Sum(static file => file.Length) };

        void Scan(IClosedStore store)
        {
            using var rows = store.Scan([], [byte.MaxValue]);
            while (rows.MoveNext())
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }

    private void Report(string problem) =>
        _progress = _progress with { Problems = [.. _progress.Problems.Append(problem).Take(ProblemsMax)] };
}
