using System.Runtime.InteropServices;

namespace Coterie.Storage.Files;

/// <summary>A second name for the same file. It takes no space, and each name stays when the other goes.</summary>
internal static partial class HardLink
{
    /// <returns>False: it cannot be made, since the two are on different file systems, or theirs has no such links, or no more for this file.</returns>
    public static bool TryMake(string file, string link) => OperatingSystem.IsWindows() ? CreateHardLink(link, file, securityAttributes: 0) : Link(file, link) == 0;

    [LibraryImport("kernel32", EntryPoint = "CreateHardLinkW", StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool CreateHardLink(string link, string file, nint securityAttributes);

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Link(string file, string link);
}
