using System.Buffers;
using System.Globalization;
using Coterie.Backups.Stores;
using Coterie.Host.Access;
using Coterie.Storage.Files;

namespace Coterie.Host.ObjectStores;

/// <summary>An object store in a directory. The directory must exist, so that an unmounted disk is not mistaken for an empty one.</summary>
/// <remarks>
/// Folders at the top may be shared by several accounts. Those below them are private to the account that made them, unless the directory
/// is <see cref="IsOfGroup"/>.
/// </remarks>
internal sealed class DirectoryStore(string root, long freeBytesMin = IBackupDisk.ReserveBytes) : ILocalStore
{
    private const string Unfinished = ".unfinished";
    private const int PieceBytes = 1024 * 1024;

    private const string WhyDenied = "If the nodes' users have different numeric ids, share the directory through a group: "
        + "see docs/guide/backups/directories.md";

    private static readonly EnumerationOptions Visible = new() { AttributesToSkip = 0 };

    public string Address { get; } = Path.IsPathFullyQualified(root) && !root.Contains('\0', StringComparison.Ordinal)
        ? Path.TrimEndingDirectorySeparator(root)
        : throw new IOException($"{root} is not the full path of a directory");

    /// <summary>
    /// Whether the directory is set up for a group of accounts: its group may write it, and new files inherit that group (set-group-ID).
    /// </summary>
    private bool IsOfGroup =>
        !OperatingSystem.IsWindows() && File.GetUnixFileMode(Address).HasFlag(UnixFileMode.SetGroup | UnixFileMode.GroupWrite);

    public string PathOf(string key) =>
        Path.IsPathRooted(key) || key.Contains('\0', StringComparison.Ordinal) || key.Split('/', '\\').Contains("..")
            ? throw new IOException($"{key} is not a path within {Address}")
            : Path.Join(Address, key.Replace('/', Path.DirectorySeparatorChar));

    /// <remarks>A link keeps its file's group, so a directory of a group gets copies of files from outside it.</remarks>
    public Task<bool> TryLinkAsync(string key, string file, CancellationToken cancellationToken) => RunAsync(
        () => (!IsOfGroup || file.StartsWith(Address + '/', StringComparison.Ordinal)) && HardLink.TryMake(file, MakeFolders(key)),
        cancellationToken);

    public Task PutAsync(string key, Stream content, Action<long>? sent, CancellationToken cancellationToken) =>
        RunAsync(() => Write(key, content, overwrite: true, sent, cancellationToken), cancellationToken);

    public async Task<bool> TryCreateAsync(string key, byte[] content, CancellationToken cancellationToken)
    {
        using var source = new MemoryStream(content, writable: false);
        return await RunAsync(() => Write(key, source, overwrite: false, sent: null, cancellationToken), cancellationToken);
    }

    public Task<Stream?> OpenAsync(string key, CancellationToken cancellationToken) => RunAsync<Stream?>(
        () =>
        {
            try
            {
                // A folder that this account cannot enter, such as lost+found, counts as empty.
                var share = FileShare.ReadWrite | FileShare.Delete;
                return File.Exists(PathOf(key)) ? new FileStream(PathOf(key), FileMode.Open, FileAccess.Read, share) : null;
            }
            catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
            {
                return null;
            }
        },
        cancellationToken);

    public Task<IReadOnlyList<StoredObject>> ListAsync(string folder, CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<StoredObject>>(() => [.. FilesBelow(folder).Where(static file => !IsUnfinished(file))], cancellationToken);

    public Task<IReadOnlyList<string>> ListFoldersAsync(string folder, CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<string>>(
            () => [.. EntriesOf(folder).OfType<DirectoryInfo>().Select(static entry => entry.Name)], cancellationToken);

    public Task DeleteAsync(IReadOnlyCollection<string> keys, CancellationToken cancellationToken) =>
        RunAsync(() => Delete(keys), cancellationToken);

    public Task AbortUploadsAsync(string folder, CancellationToken cancellationToken) =>
        RunAsync(() => Delete([.. FilesBelow(folder).Where(IsUnfinished).Select(static file => file.Key)]), cancellationToken);

    private static bool IsUnfinished(StoredObject file) => file.Key.EndsWith(Unfinished, StringComparison.Ordinal);

    private static string FolderOf(string key) => key[..Math.Max(0, key.LastIndexOf('/'))];

    /// <summary>
    /// Runs a file operation on a dedicated thread, because a slow or hung mount must not block the threads that serve clients.
    /// </summary>
    private Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken) => Task.Factory.StartNew(
        () =>
        {
            try
            {
                return Directory.Exists(Address)
                    ? work()
                    : throw new DirectoryNotFoundException($"there is no directory {Address} on this node's machine");
            }
            catch (UnauthorizedAccessException denied)
            {
                throw new IOException($"{denied.Message} {WhyDenied}", denied);
            }
        },
        cancellationToken,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private bool Write(string key, Stream content, bool overwrite, Action<long>? sent, CancellationToken cancellationToken)
    {
        CheckRoom(key, content.Length);
        var path = MakeFolders(key);
        var temporary = $"{path}.{Guid.NewGuid():N}{Unfinished}";
        var piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
        try
        {
            using (var file = File.Create(temporary))
            {
                while (content.Read(piece) is > 0 and var length)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    file.Write(piece, 0, length);
                    sent?.Invoke(length);
                }
            }

            DurableFile.Sync(temporary);

            // To create a file only if it is absent, use a hard link, which fails atomically if the name exists. File.Move checks first and
            // renames afterwards.
            if (overwrite || !HardLink.TryMake(temporary, path))
            {
                if (!overwrite && File.Exists(path))
                {
                    return false;
                }

                File.Move(temporary, path, overwrite);
            }

            DurableFile.Sync(PathOf(FolderOf(key)));
            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
            File.Delete(temporary);
        }
    }

    /// <summary>
    /// Throws if an object would leave too little free space. Empty objects are always allowed, because deleting a backup begins with
    /// writing one.
    /// </summary>
    private void CheckRoom(string key, long length)
    {
        if (length > 0 && new DriveInfo(Address).AvailableFreeSpace is var free && free - length < freeBytesMin)
        {
            throw new IOException(string.Create(
                CultureInfo.InvariantCulture,
                $"{free / 1024} KiB are free on the file system of {PathOf(key)}, which takes {length / 1024}, "
                + $"and {freeBytesMin / 1024} must stay free"));
        }
    }

    /// <returns>The key's path.</returns>
    private string MakeFolders(string key)
    {
        if (FolderOf(key) is { Length: > 0 } folder && !Directory.Exists(PathOf(folder)))
        {
            var path = MakeFolders(folder);
            if (FolderOf(folder).Length == 0)
            {
                Directory.CreateDirectory(path);
            }
            else
            {
                PrivateFile.CreateDirectory(path, IsOfGroup ? UnixFileMode.GroupWrite : UnixFileMode.None);
            }

            DurableFile.Sync(PathOf(FolderOf(folder)));
        }

        return PathOf(key);
    }

    private FileSystemInfo[] EntriesOf(string folder)
    {
        try
        {
            return new DirectoryInfo(PathOf(folder)).GetFileSystemInfos("*", Visible);
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    /// <summary>
    /// Lists the files at any depth below a folder. Symbolic links to directories are not followed, so that deleting the listed files never
    /// reaches outside the store.
    /// </summary>
    private IEnumerable<StoredObject> FilesBelow(string folder) => EntriesOf(folder).SelectMany(entry =>
    {
        var key = folder.Length == 0 ? entry.Name : $"{folder}/{entry.Name}";
        return entry switch
        {
            FileInfo { Exists: true } file => [new StoredObject(key, file.Length, file.LastWriteTimeUtc)],
            DirectoryInfo { LinkTarget: null } => FilesBelow(key),
            _ => [],
        };
    });

    private int Delete(IReadOnlyCollection<string> keys)
    {
        foreach (var files in keys.GroupBy(FolderOf))
        {
            try
            {
                foreach (var key in files)
                {
                    DeleteFile(PathOf(key));
                }

                DurableFile.Sync(PathOf(files.Key));
            }
            catch (IOException) when (!Directory.Exists(PathOf(files.Key)))
            {
                // The folder is gone already.
            }

            RemoveIfEmpty(files.Key);
        }

        return keys.Count;
    }

    /// <summary>
    /// Deletes a file. On Windows it is first moved out of its folder, so that the folder can be removed: Windows can keep a deleted link
    /// while a store has the file open.
    /// </summary>
    private void DeleteFile(string path)
    {
        if (OperatingSystem.IsWindows() && File.Exists(path))
        {
            var aside = PathOf($".deleted-{Guid.NewGuid():N}");
            File.Move(path, aside);
            path = aside;
        }

        File.Delete(path);
    }

    private void RemoveIfEmpty(string folder)
    {
        try
        {
            for (; folder.Length > 0; folder = FolderOf(folder))
            {
                Directory.Delete(PathOf(folder));
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The folder is not empty, or another node has just removed it, or another account owns it.
        }
    }
}
