using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;
using Coterie.Model.Threading;
using Coterie.Storage;

namespace Coterie.Backups.Verification;

/// <summary>Reads all objects of one backup, and compares them with their checksums. Each instance runs once.</summary>
/// <param name="name">Null for the backup that a restore would choose.</param>
internal sealed class VerifyRun(BackupStorage storage, BackupPins pins, string address, string? name)
{
    private const int ProblemsMax = 1_000;

    private volatile VerifyProgress _progress = new(name ?? "", Done: false, 0, 0, []);

    public VerifyProgress Progress => _progress;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            var source = await BackupSource.OpenAsync(storage.OpenStore, address, cancellationToken);
            await VerifyAsync(source.Catalog, source.Choose(name), cancellationToken);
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
        var parts = await catalog.ReadPartsAsync(backup.Folder, Report, cancellationToken);
        _progress =
            _progress with { Bytes = parts.SelectMany(static part => part.Description.Files ?? []).Sum(static file => file.Length) };
        if (!backup.Complete)
        {
            Report(backup.Origin == ManifestOrigin.Unfinished
                ? "its manifest is missing or damaged"
                : "it is incomplete: too few replicas of some ranges took part");
        }

        foreach (var part in parts)
        {
            if (part.Description.Files is null)
            {
                await ScanAsync(part, cancellationToken);
            }

            foreach (var file in part.Description.Files ?? [])
            {
                await VerifyAsync(part, file, cancellationToken);
            }
        }
    }

    private async Task VerifyAsync(BackupPart part, PartFile file, CancellationToken cancellationToken)
    {
        try
        {
            await part.CopyAsync(file, Stream.Null, copied: null, cancellationToken);
        }
        catch (DamagedBackupException damage)
        {
            Report(damage.Message);
            if (file.Id is not null)
            {
                await Tasks.EndOf(
                    part.Store.WriteAsync(BackupLayout.Pooled(part.Description.Node, file) + BackupLayout.Damaged, [], cancellationToken));
            }
        }

        _progress = _progress with { BytesRead = _progress.BytesRead + file.Length };
    }

    /// <summary>A part from before version 0.11.0 has only RocksDB's checksums, which reading its rows checks.</summary>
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
