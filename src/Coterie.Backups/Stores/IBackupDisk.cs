using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Backups.Stores;

/// <summary>The node's own disk, which holds the checkpoints of backups and the files that restores fetch.</summary>
internal interface IBackupDisk
{
    /// <summary>
    /// The disk space that backups and restores leave free. A node's store rejects writes when only a quarter of this is free.
    /// </summary>
    const long ReserveBytes = 256L * 1024 * 1024;

    long FreeBytes { get; }

    /// <summary>The folder for the files of restores.</summary>
    string ScratchFolder { get; }

    /// <summary>Makes a closed copy of the node's store, and returns its folder. The caller deletes that.</summary>
    Task<string> MakeCheckpointAsync();

    Task<IReadOnlyList<CheckpointFile>> ListFilesAsync(string checkpoint, CancellationToken cancellationToken);

    /// <inheritdoc cref="ClosedStore.Open"/>
    IClosedStore OpenStore(string path, bool isPartial);

    /// <returns>A seekable stream.</returns>
    Stream OpenFile(string path);

    /// <summary>Creates a file, and the folders above it.</summary>
    Stream CreateFile(string path);

    void DeleteFile(string path);

    /// <summary>Deletes a folder with its content. A failure is ignored, because the node's next start tries again.</summary>
    void DeleteFolder(string path);
}

/// <param name="Rows">Null unless this is a table file with rows.</param>
internal sealed record CheckpointFile(string Name, string Path, long Length, RowFileBounds? Rows);
