using Coterie.Model.Threading;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>Manages a store's snapshots. Each is a complete, closed store in a directory beside this one, and can replace it.</summary>
/// <remarks>
/// Invariant: a snapshot under its own name is complete after any crash. Snapshots are built and deleted under hidden names, which are
/// removed when the store is opened. All methods block.
/// </remarks>
internal sealed class RocksSnapshots(nint db, string store, SpaceGuard space)
{
    private const string Coming = ".coming";
    private const string Going = ".going";
    private const string Temporary = ".lent";

    private readonly TrackedLock _lock = new();
    private readonly string _root = RootOf(store);

    /// <summary>Removes snapshots that a crash left half created or half deleted.</summary>
    public static void ClearHidden(string store)
    {
        if (RootOf(store) is var root && Directory.Exists(root))
        {
            foreach (var hidden in Directory.GetDirectories(root, ".*"))
            {
                Directory.Delete(hidden, recursive: true);
            }
        }
    }

    /// <exception cref="StorageFullException">The disk is full.</exception>
    /// <exception cref="StorageFailedException">The snapshot could not be created.</exception>
    public SnapshotResult Make(string name)
    {
        if (!SnapshotName.IsValid(name))
        {
            return SnapshotResult.BadName;
        }

        using (_lock.Enter())
        {
            if (Directory.Exists(PathOf(name)))
            {
                return SnapshotResult.Exists;
            }

            if (!SnapshotName.IsOwn(name) && Names().Count(static other => !SnapshotName.IsOwn(other)) >= Limits.SnapshotsMax)
            {
                return SnapshotResult.TooMany;
            }

            Link(name);
            return SnapshotResult.Made;
        }
    }

    /// <summary>Like <see cref="Make"/>, but replaces an existing snapshot of that name.</summary>
    public void Replace(string name)
    {
        using (_lock.Enter())
        {
            Remove(name);
            Link(name);
        }
    }

    /// <summary>Takes a temporary, unnamed snapshot for copying. There is one at a time: it replaces any that was not disposed.</summary>
    /// <exception cref="StorageFullException">The disk is full.</exception>
    /// <exception cref="StorageFailedException">The snapshot could not be created.</exception>
    public TemporarySnapshot MakeTemporary()
    {
        using (_lock.Enter())
        {
            DeleteLeftovers(Temporary);
            Link(Temporary);
            return new TemporarySnapshot(PathOf(Temporary));
        }
    }

    /// <returns>Whether a snapshot of that name existed.</returns>
    /// <exception cref="StorageFailedException">The snapshot could not be removed.</exception>
    public bool Clear(string name)
    {
        using (_lock.Enter())
        {
            return SnapshotName.IsValid(name) && Remove(name);
        }
    }

    /// <summary>Lists the snapshots, oldest first.</summary>
    public List<StoreSnapshot> List()
    {
        using (_lock.Enter())
        {
            return [.. Names().Select(Describe).OrderBy(static one => one.Made).ThenBy(static one => one.Name, StringComparer.Ordinal)];
        }
    }

    private static string RootOf(string store) => Path.Combine(Path.GetDirectoryName(Path.GetFullPath(store))!, "snapshots");

    private string PathOf(string name) => Path.Combine(_root, name);

    private IEnumerable<string> Names() =>
        Directory.Exists(_root) ? Directory.EnumerateDirectories(_root).Select(static path => Path.GetFileName(path)).Where(SnapshotName.IsValid) : [];

    /// <summary>Deletes a hidden directory left by an earlier attempt, and RocksDB's ".tmp" directory for it.</summary>
    private void DeleteLeftovers(string hidden)
    {
        LinkedDirectory.Delete(PathOf(hidden));
        LinkedDirectory.Delete(PathOf(hidden) + ".tmp");
    }

    private void Link(string name)
    {
        if (space.Problem() is { } full)
        {
            throw full;
        }

        try
        {
            DeleteLeftovers(Coming);
            if (!Directory.Exists(_root))
            {
                Directory.CreateDirectory(_root);
                DurableFile.Sync(Path.GetDirectoryName(_root)!);
            }

            if (RocksCheckpoint.Make(db, PathOf(Coming)) is { } status)
            {
                throw RocksErrors.OfCommit(status);
            }

            if (name != Temporary)
            {
                SnapshotMark.Write(PathOf(Coming), name);
            }

            Directory.Move(PathOf(Coming), PathOf(name));
            DurableFile.Sync(_root);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new StorageFailedException($"The snapshot {name} cannot be made: {exception.Message}", exception);
        }
    }

    private bool Remove(string name)
    {
        if (!Directory.Exists(PathOf(name)))
        {
            return false;
        }

        try
        {
            DeleteLeftovers(Going);
            Directory.Move(PathOf(name), PathOf(Going));
            DurableFile.Sync(_root);
            DeleteLeftovers(Going);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new StorageFailedException($"The snapshot {name} cannot be removed: {exception.Message}", exception);
        }
    }

    private StoreSnapshot Describe(string name)
    {
        var directory = new DirectoryInfo(PathOf(name));
        var (bytes, held) = (0L, 0L);
        foreach (var file in directory.EnumerateFiles())
        {
            // A table file with the same name in the store is shared: RocksDB never reuses a file number, unless the store was restored from a snapshot.
            bytes += file.Length;
            held += file.Extension == ".sst" && File.Exists(Path.Combine(store, file.Name)) ? 0 : file.Length;
        }

        return new StoreSnapshot(name, new DateTimeOffset(directory.LastWriteTimeUtc), bytes, held);
    }
}
