using System.Collections.Concurrent;
using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;
using Coterie.Model.Threading;

namespace Coterie.Backups.Restores;

/// <summary>A worker's local copies of a backup's files. Those used least recently make room for others.</summary>
/// <param name="freeBytes">Returns the free space of the folder's disk.</param>
internal sealed class ScratchFiles(IBackupDisk disk, string folder, Func<long> freeBytes)
{
    /// <summary>The space that is left to the node's store.</summary>
    public const long ReserveBytes = IBackupDisk.ReserveBytes;

    private const long KeptBytesMax = 16L * 1024 * 1024 * 1024;
    private const int FetchesAtOnce = 4;

    private readonly ConcurrentDictionary<NeededFile, long> _lastUses = [];
    private readonly ConcurrentDictionary<NeededFile, UnreadablePartException> _damaged = [];
    private long _uses;
    private long _fetchedBytes;

    /// <summary>
    /// How many bytes of files may be kept: a quarter of the spare disk space. It shrinks as the restored rows fill the disk.
    /// </summary>
    public long BudgetBytes => Math.Clamp((freeBytes() - ReserveBytes + HeldBytes) / 4, 0, KeptBytesMax);

    /// <summary>The bytes that have been fetched so far, including those of files that are still arriving.</summary>
    public long FetchedBytes => Volatile.Read(ref _fetchedBytes);

    private long HeldBytes => _lastUses.Keys.Sum(static held => held.File.Length);

    public string StoreOf(BackupPart part) => Path.Combine(folder, part.Node.ToString());

    public bool IsDamaged(NeededFile file) => _damaged.ContainsKey(file);

    /// <summary>
    /// Fetches those of the needed files that are not on disk yet. It may delete other files to make room, so no store may be open during
    /// the call.
    /// </summary>
    /// <returns>False if new damage was found.</returns>
    /// <exception cref="UnreadablePartException">A file was known to be damaged.</exception>
    /// <exception cref="IOException">The object store has failed, or the disk has no room.</exception>
    public async Task<bool> TryFetchAsync(IReadOnlySet<NeededFile> needed, CancellationToken cancellationToken)
    {
        if (needed.FirstOrDefault(IsDamaged) is { } damaged)
        {
            throw _damaged[damaged];
        }

        _uses++;
        var missing = needed.Where(file => !_lastUses.ContainsKey(file)).ToList();
        foreach (var held in needed.Except(missing))
        {
            _lastUses[held] = _uses;
        }

        MakeRoom(missing.Sum(static one => one.File.Length));
        await Tasks.ForEachAsync(missing, FetchesAtOnce, FetchAsync, cancellationToken);
        return !missing.Exists(IsDamaged);
    }

    private void MakeRoom(long bytes)
    {
        var excess = HeldBytes + bytes - BudgetBytes;
        foreach (var (held, _) in _lastUses.Where(one => one.Value < _uses).OrderBy(static one => one.Value).TakeWhile(_ => excess > 0))
        {
            disk.DeleteFile(PathOf(held));
            _lastUses.TryRemove(held, out _);
            excess -= held.File.Length;
        }

        if (bytes > 0 && freeBytes() is var free && free - bytes < ReserveBytes)
        {
            throw new IOException($"{folder} needs {((bytes + ReserveBytes) >> 20) + 1} MiB of free space, and has {free >> 20} MiB");
        }
    }

    private async Task FetchAsync(NeededFile needed, CancellationToken cancellationToken)
    {
        try
        {
            await using (var copy = disk.CreateFile(PathOf(needed)))
            {
                await needed.Part.CopyAsync(needed.File, copy, bytes => Interlocked.Add(ref _fetchedBytes, bytes), cancellationToken);
            }

            _lastUses[needed] = _uses;
        }
        catch (DamagedBackupException damage)
        {
            _damaged[needed] = new UnreadablePartException(needed.Part, damage.Message, needed.File);
        }
        finally
        {
            if (!_lastUses.ContainsKey(needed))
            {
                disk.DeleteFile(PathOf(needed));
            }
        }
    }

    private string PathOf(NeededFile needed) => Path.Combine(StoreOf(needed.Part), needed.File.Name);
}

internal sealed record NeededFile(BackupPart Part, PartFile File)
{
    public bool Equals(NeededFile? other) => Part.Node == other?.Part.Node && File.Name == other.File.Name;

    public override int GetHashCode() => HashCode.Combine(Part.Node, File.Name);
}

/// <summary>A file of a part is damaged or absent. The message names it.</summary>
/// <param name="fetched">
/// The file, if the damage was found while fetching it. Null if it was found while opening or scanning the store.
/// </param>
internal sealed class UnreadablePartException(BackupPart part, string message, PartFile? fetched = null) : Exception(message)
{
    public BackupPart Part => part;

    public PartFile? Fetched => fetched;
}
