using Coterie.Model;
using Coterie.Model.Threading;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>
/// The snapshots of a store: each a whole store, closed, in a directory of its own beside this one, that can be put in the place of it.
/// </summary>
/// <remarks>
/// Invariant: what stands under its name is whole, whatever crash came when. It is made, and taken apart, under a hidden name, and what is hidden is removed when the
/// store is opened. Everything here blocks.
/// </remarks>
internal sealed class RocksSnapshots(nint db, string store, SpaceGuard space)
{
    private const string Coming = ".coming";
    private const string Going = ".going";
    private const string Lent = ".lent";

    private readonly TrackedLock _lock = new();
    private readonly string _root = RootOf(store);

    /// <summary>Removes what a crash has left half made or half removed.</summary>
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

    /// <exception cref="StorageFullException">No space.</exception>
    /// <exception cref="StorageFailedException">It could not be made.</exception>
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

    /// <summary>As <see cref="Make"/>, in the place of one that has the name.</summary>
    public void Replace(string name)
    {
        using (_lock.Enter())
        {
            Remove(name);
            Link(name);
        }
    }

    /// <summary>One without a name, for who copies it elsewhere. There is one at a time: the next takes the place of one that was not given back.</summary>
    /// <exception cref="StorageFullException">No space.</exception>
    /// <exception cref="StorageFailedException">It could not be made.</exception>
    public LentStore Lend()
    {
        using (_lock.Enter())
        {
            ClearHalf(Lent);
            Link(Lent);
            return new LentStore(PathOf(Lent));
        }
    }

    /// <returns>Whether there was one of that name.</returns>
    /// <exception cref="StorageFailedException">It could not be removed.</exception>
    public bool Clear(string name)
    {
        using (_lock.Enter())
        {
            return SnapshotName.IsValid(name) && Remove(name);
        }
    }

    /// <summary>The oldest first.</summary>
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

    /// <summary>What an earlier attempt has left, and RocksDB of it.</summary>
    private void ClearHalf(string hidden)
    {
        foreach (var path in (string[])[PathOf(hidden), PathOf(hidden) + ".tmp"])
        {
            if (Directory.Exists(path))
            {
                Directory.Delete(path, recursive: true);
            }
        }
    }

    private void Link(string name)
    {
        if (space.Problem() is { } full)
        {
            throw full;
        }

        try
        {
            ClearHalf(Coming);
            if (!Directory.Exists(_root))
            {
                Directory.CreateDirectory(_root);
                DurableFile.Sync(Path.GetDirectoryName(_root)!);
            }

            if (RocksCheckpoint.Make(db, PathOf(Coming)) is { } status)
            {
                throw RocksErrors.OfCommit(status);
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
            ClearHalf(Going);
            Directory.Move(PathOf(name), PathOf(Going));
            DurableFile.Sync(_root);
            ClearHalf(Going);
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
            // RocksDB gives no number twice, unless the store has been put back to a snapshot: the same name is the same file.
            bytes += file.Length;
            held += file.Extension == ".sst" && File.Exists(Path.Combine(store, file.Name)) ? 0 : file.Length;
        }

        return new StoreSnapshot(name, new DateTimeOffset(directory.LastWriteTimeUtc), bytes, held);
    }
}
