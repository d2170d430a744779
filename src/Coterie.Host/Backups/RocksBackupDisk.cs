using Coterie.Backups;
using Coterie.Backups.Stores;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Backups;

/// <summary>The data directory of a node, as backups and restores use it.</summary>
/// <param name="engine">The node's store; null if that is in memory, and so cannot be backed up.</param>
internal sealed class RocksBackupDisk(string dataDirectory, RocksEngine? engine, ILogger logger) : IBackupDisk
{
    public long FreeBytes => new DriveInfo(Path.GetFullPath(dataDirectory)).AvailableFreeSpace;

    public string ScratchFolder { get; } = Path.Combine(Path.GetFullPath(dataDirectory), "restoring");

    public async Task<string> MakeCheckpointAsync() =>
        (await (engine ?? throw new BackupException("this node's store is in memory")).TemporarySnapshotAsync()).Path;

    /// <summary>Lists a checkpoint's files on a dedicated thread, because opening the checkpoint takes a long time.</summary>
    public Task<IReadOnlyList<CheckpointFile>> ListFilesAsync(string checkpoint, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(
            () => FilesOf(checkpoint, RowFiles.Of(checkpoint, RowMerge.Merge, logger)),
            cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static IReadOnlyList<CheckpointFile> FilesOf(string checkpoint, IEnumerable<RowFileBounds> rowFiles)
    {
        var rows = rowFiles.ToDictionary(static file => file.Name, StringComparer.Ordinal);
        var files = new DirectoryInfo(checkpoint).GetFiles();
        return Array.ConvertAll(
            files, file => new CheckpointFile(file.Name, file.FullName, file.Length, rows.GetValueOrDefault(file.Name)));
    }

    public IClosedStore OpenStore(string path, bool isPartial) => ClosedStore.Open(path, RowMerge.Merge, logger, isPartial);

    public Stream OpenFile(string path) =>
        new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    public Stream CreateFile(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return File.Create(path);
    }

    public void DeleteFile(string path) => File.Delete(path);

    public void DeleteFolder(string path) => new TemporarySnapshot(path).Dispose();
}
