using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Storage.Files;

/// <summary>Syncs files and directories, and reports failures. The .NET class library syncs only files.</summary>
public static partial class DurableFile
{
    private const int ReadOnly = 0;

    // F_FULLFSYNC on macOS, and its errors on a file system that lacks it: EINVAL, ENOTTY and ENOTSUP.
    private const int FullSync = 51;
    private const int InvalidArgument = 22;
    private const int UnknownControl = 25;
    private const int NotSupported = 45;

    /// <summary>Syncs a file's contents, or a directory's created, moved and deleted entries.</summary>
    /// <exception cref="IOException">The sync failed.</exception>
    public static void Sync(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            SyncOnWindows(path);
            return;
        }

        var descriptor = Open(path, ReadOnly);
        if (descriptor < 0)
        {
            throw new IOException($"{path} cannot be opened: error {Marshal.GetLastPInvokeError()}");
        }

        var result = OperatingSystem.IsMacOS() ? SyncOnMacOS(descriptor) : FileSync(descriptor);
        var error = Marshal.GetLastPInvokeError();
        _ = Close(descriptor);
        if (result != 0)
        {
            throw new IOException($"{path} cannot be synced: error {error}");
        }
    }

    /// <summary>The file that a crash during <see cref="Write"/> can leave behind.</summary>
    public static string TemporaryOf(string path) => path + ".new";

    /// <summary>Writes a file atomically. It is durable when this returns.</summary>
    /// <exception cref="IOException">It could not be written or synced.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        var temporary = TemporaryOf(path);
        File.WriteAllBytes(temporary, content);
        Sync(temporary);
        File.Move(temporary, path, overwrite: true);
        Sync(DirectoryOf(path));
    }

    /// <summary>Deletes a file durably. Does nothing if it does not exist.</summary>
    /// <exception cref="IOException">It could not be deleted or synced.</exception>
    public static void Delete(string path)
    {
        if (File.Exists(path))
        {
            File.Delete(path);
            Sync(DirectoryOf(path));
        }
    }

    /// <summary>Truncates a file durably.</summary>
    /// <exception cref="IOException">The file could not be truncated or synced.</exception>
    public static void Truncate(string path, long length)
    {
        using (var stream = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.Read))
        {
            stream.SetLength(length);
        }

        Sync(path);
    }

    /// <summary>On macOS, fsync leaves data in the drive's cache. It is only the fallback, as for a backup to a network share.</summary>
    private static int SyncOnMacOS(int descriptor)
    {
        var result = FileControl(descriptor, FullSync);
        var isUnsupported = result != 0 && Marshal.GetLastPInvokeError() is InvalidArgument or UnknownControl or NotSupported;
        return isUnsupported ? FileSync(descriptor) : result;
    }

    /// <summary>Windows can sync only files. NTFS journals directory changes itself.</summary>
    private static void SyncOnWindows(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        if (!FlushFileBuffers(file))
        {
            throw new IOException($"{path} cannot be synced: error {Marshal.GetLastPInvokeError()}");
        }
    }

    private static string DirectoryOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path))!;

    [LibraryImport("kernel32", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool FlushFileBuffers(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int FileSync(int descriptor);

    // Only the fixed parameters: macOS on Arm passes variadic ones differently.
    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int FileControl(int descriptor, int command);

    [LibraryImport("libc", EntryPoint = "close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Close(int descriptor);
}
