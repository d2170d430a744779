using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Storage.Rocks;

/// <summary>Reads the first block of a file from the device instead of the page cache, and then runs other work.</summary>
internal sealed partial class UncachedRead(string path, IStorageWork then) : IStorageWork
{
    private const int DontNeed = 4;

    public void Run()
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            if (OperatingSystem.IsLinux())
            {
                _ = Advise(file, 0, 0, DontNeed);
            }

            RandomAccess.Read(file, stackalloc byte[1], 0);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Only the duration matters here. Reads of data report their own errors.
        }

        then.Run();
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(SafeFileHandle file, nint offset, nint length, int advice);
}
