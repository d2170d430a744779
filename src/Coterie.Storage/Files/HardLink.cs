using System.Runtime.InteropServices;

namespace Coterie.Storage.Files;

/// <summary>Creates hard links: a second name for a file, which takes no space and survives the deletion of the first.</summary>
public static partial class HardLink
{
    /// <returns>False if the paths are on different file systems, links are unsupported, or the file's link limit is reached.</returns>
    public static bool TryMake(string file, string link) => OperatingSystem.IsWindows() ? CreateHardLink(link, file, securityAttributes: 0) : Link(file, link) == 0;

    [LibraryImport("kernel32", EntryPoint = "CreateHardLinkW", StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool CreateHardLink(string link, string file, nint securityAttributes);

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Link(string file, string link);
}
