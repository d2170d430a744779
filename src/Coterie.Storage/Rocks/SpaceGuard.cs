using System.Globalization;
using System.Runtime.InteropServices;
using Coterie.Model.Threading;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Refuses writes while there is still some space, so that RocksDB never runs out of it. Where it does while it begins a new log it takes no
/// write ever again before it is opened anew, and what it writes in the background needs space too.
/// </summary>
/// <remarks>
/// A quota does not show in what a file system says is free. So the reserve is taken and given back now and then: whenever that much has been written that a part of it may be gone.
/// </remarks>
/// <param name="unflushedBytes">What is in memory and must still fit on the disk.</param>
internal sealed partial class SpaceGuard(string path, long freeBytesMin, Func<long> unflushedBytes)
{
    /// <summary>A file that takes the reserve, and is gone at once.</summary>
    public const string ReserveFile = "coterie.reserve";

    private const long SomeBytes = 1024 * 1024;
    private const int PartsOfReserve = 4;
    private const int RunningOutFactor = 8;
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;

    private readonly DriveInfo _drive = new(path);
    private readonly string _reserve = Path.Combine(path, ReserveFile);
    private readonly TrackedLock _proving = new();

    /// <summary>What was free when the reserve was there; null if it was not.</summary>
    private long? _provenAt;

    /// <summary>Null if there is enough space. One system call, and seldom a few: it may be asked before every commit, which waits for a disk anyway.</summary>
    public StorageFullException? Problem()
    {
        var free = Free();
        return free < freeBytesMin || (free < RunningOutFactor * freeBytesMin && free < freeBytesMin + unflushedBytes()) ? Full(string.Create(CultureInfo.InvariantCulture, $"{free / 1024} KiB are free on the file system of {path}"))
            : !HasReserve(free) ? Full($"A quota leaves too little space for {path}")
            : null;
    }

    /// <summary>Writes are not refused yet, and will be soon.</summary>
    public bool IsRunningOut => Free() < RunningOutFactor * freeBytesMin;

    /// <summary>Enough for a record without content.</summary>
    public bool IsThereSome => Free() >= SomeBytes;

    /// <summary>For a small write that is needed to free space.</summary>
    public bool HasRoomInReserve()
    {
        using (_proving.Enter())
        {
            return IsThereSome && CanTake(SomeBytes);
        }
    }

    private StorageFullException Full(string what) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{what}; the last {freeBytesMin / 1024} KiB are not used, so that what is in memory can be written out."));

    private bool HasReserve(long free)
    {
        using (_proving.Enter())
        {
            if (_provenAt is not { } before || Math.Abs(before - free) >= freeBytesMin / PartsOfReserve)
            {
                _provenAt = CanTake(freeBytesMin) ? free : null;
            }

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

            // Not every file system can: then what writes there will say why.
            return Allocate(file, mode: 0, 0, bytes) == 0 || Marshal.GetLastPInvokeError() is not (NoSpaceLeft or QuotaExceeded);
        }
        catch (IOException)
        {
            // Not even an empty file.
            return false;
        }
    }

    public long Free()
    {
        try
        {
            return _drive.AvailableFreeSpace;
        }
        catch (IOException)
        {
            // It cannot be asked; what writes there will say why.
            return long.MaxValue;
        }
    }

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);
}
