using System.Globalization;
using System.Runtime.InteropServices;
using Coterie.Model.Threading;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Storage.Rocks;

/// <summary>Rejects writes while a reserve of disk space remains, so that RocksDB never runs out. If RocksDB runs out while starting a new log, it accepts no
/// writes until reopened, and its background work needs space too.</summary>
/// <remarks>Quotas do not show in a file system's free space. So the reserve is tested, by allocating and releasing it, whenever enough has been written that
/// part of it may be used up.</remarks>
/// <param name="unflushedBytes">The size of the memtables, which must still fit on the disk.</param>
/// <param name="stores">How many stores share the disk. The others are taken to need as much as this one.</param>
internal sealed partial class SpaceGuard(string path, long freeBytesMin, Func<long> unflushedBytes, int stores = 1)
{
    /// <summary>The temporary file that tests whether the reserve can be allocated.</summary>
    public const string ReserveFile = "coterie.reserve";

    private const long SomeBytes = 1024 * 1024;
    private const int PartsOfReserve = 4;
    private const int RunningOutFactor = 8;
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;

    /// <summary>How long a check holds if space is ample. Stores on one disk then seldom see each other's tests.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(100);

    private readonly DriveInfo _drive = new(path);
    private readonly string _reserve = Path.Combine(path, ReserveFile);
    private readonly TrackedLock _proving = new();

    /// <summary>The most free space seen since the last test of the reserve; null if the test failed.</summary>
    private long? _provenAt;
    private long _bytesSinceTest;
    private long _checkedAt;
    private volatile bool _wasAmple;

    /// <summary>The clock for <see cref="IsCheckDue"/>; null to check before each commit.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>The reserves of all stores on the disk.</summary>
    public long ReserveBytes => stores * freeBytesMin;

    /// <summary>How often the reserve has been tested.</summary>
    public long Tests { get; private set; }

    private bool IsProofCurrent => _provenAt is not null && _bytesSinceTest < freeBytesMin / PartsOfReserve;

    /// <summary>Counts a batch, and returns whether its commit must first ask for <see cref="Problem"/>.</summary>
    /// <remarks>It waits for a test on another thread, because a failing test holds all the remaining space.</remarks>
    public bool IsCheckDue(int batchBytes)
    {
        using (_proving.Enter())
        {
            _bytesSinceTest += batchBytes;
            if (_wasAmple && IsProofCurrent && Time?.GetElapsedTime(_checkedAt) < CheckPeriod)
            {
                return false;
            }

            _checkedAt = Time?.GetTimestamp() ?? 0;
            return true;
        }
    }

    /// <summary>The error if space is short, else null. Usually one system call.</summary>
    /// <param name="known">The result of <see cref="Free"/>, if the caller has just asked for it.</param>
    public StorageFullException? Problem(long? known = null)
    {
        var free = known ?? Free();
        _wasAmple = IsAmple(free);
        return IsShort(free)
            ? Full(string.Create(CultureInfo.InvariantCulture, $"{free / 1024} KiB are free on the file system of {path}"))
            : !HasReserve(free) ? Full($"A quota leaves too little space for {path}")
            : null;
    }

    /// <summary>True if free space is low enough that writes will soon be rejected.</summary>
    public bool IsRunningOut => Free() is var free && (free < RunningOutBytes(Size()) || IsShort(free));

    /// <summary>True if there is enough space for an empty log record.</summary>
    public bool HasMinimalSpace => Free() >= SomeBytes;

    /// <summary>Whether the reserve has room for a small write that is needed to free space.</summary>
    public bool HasRoomInReserve()
    {
        using (_proving.Enter())
        {
            return HasMinimalSpace && CanTake(SomeBytes);
        }
    }

    /// <summary>The free space below which a disk of this size is running out. A small disk would otherwise be so while empty.</summary>
    public long RunningOutBytes(long size) => Math.Clamp(size / 4, 2 * ReserveBytes, RunningOutFactor * ReserveBytes);

    private bool IsAmple(long free) => free >= RunningOutFactor * ReserveBytes;

    private bool IsShort(long free) => !IsAmple(free) && free < ReserveBytes + (stores * unflushedBytes());

    private StorageFullException Full(string what) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{what}; the last {ReserveBytes / 1024} KiB are not used, so that what is in memory can be written out."));

    private bool HasReserve(long free)
    {
        using (_proving.Enter())
        {
            // A rise of free space starts no test. Another store's test shows as a fall and a rise, and would start two.
            if (IsProofCurrent && _provenAt is { } most && most - free < freeBytesMin / PartsOfReserve)
            {
                _provenAt = Math.Max(most, free);
                return true;
            }

            (Tests, _bytesSinceTest) = (Tests + 1, 0);
            _provenAt = CanTake(freeBytesMin) ? free : null;
            return _provenAt is not null;
        }
    }

    private bool CanTake(long bytes)
    {
        if (!OperatingSystem.IsLinux())
        {
            return true;
        }

        try
        {
            using var file = File.OpenHandle(_reserve, FileMode.Create, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);

            // Other errors are ignored: not every file system supports fallocate, and a later write reports a real problem.
            return Allocate(file, mode: 0, 0, bytes) == 0 || Marshal.GetLastPInvokeError() is not (NoSpaceLeft or QuotaExceeded);
        }
        catch (IOException)
        {
            // Not even an empty file could be created.
            return false;
        }
    }

    /// <summary>The free space, or <see cref="long.MaxValue"/> if it is unknown.</summary>
    public long Free() => Measure(static drive => drive.AvailableFreeSpace);

    /// <summary>The used and the free space, without blocks that are reserved for root; <see cref="long.MaxValue"/> if unknown.</summary>
    public long Size() => Measure(static drive => drive.TotalSize - drive.TotalFreeSpace + drive.AvailableFreeSpace);

    private long Measure(Func<DriveInfo, long> measure)
    {
        try
        {
            return measure(_drive);
        }
        catch (IOException)
        {
            // A later write reports the problem.
            return long.MaxValue;
        }
    }

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);
}
