using System.Security.AccessControl;
using System.Security.Principal;
using System.Text;
using Coterie.Storage.Files;

namespace Coterie.Host.Access;

/// <summary>Creates files for secrets, readable only by their owner from the moment of creation.</summary>
public static class PrivateFile
{
    /// <summary>Creates a file that is whole or absent after any crash or failure. An empty one would have to be deleted by hand.</summary>
    /// <exception cref="IOException">The file already exists or cannot be created.</exception>
    public static void Write(string path, string text)
    {
        var temporary = $"{path}.{Path.GetRandomFileName()}";
        var stream = Create(temporary);
        try
        {
            using (stream)
            {
                stream.Write(Encoding.UTF8.GetBytes(text));
            }

            DurableFile.Sync(temporary);
            File.Move(temporary, path, overwrite: false);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    /// <exception cref="IOException">The file already exists or cannot be created.</exception>
    public static FileStream Create(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            var mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            return new(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode });
        }

        using var owner = WindowsIdentity.GetCurrent();
        var access = new FileSecurity();
        access.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        access.AddAccessRule(new FileSystemAccessRule(owner.User!, FileSystemRights.FullControl, AccessControlType.Allow));
        return new FileInfo(path).Create(FileMode.CreateNew, FileSystemRights.Modify, FileShare.Read, 4096, FileOptions.None, access);
    }

    /// <summary>
    /// Closes a directory to other accounts. If it belongs to another, as a mounted volume may, the directories in it are closed instead.
    /// </summary>
    internal static void Close(string directory)
    {
        if (!TryClose(directory))
        {
            Array.ForEach(Directory.GetDirectories(directory), static inner => TryClose(inner));
        }

        static bool TryClose(string path)
        {
            const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
            try
            {
                if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(path) is var mode && (mode & Others) != 0)
                {
                    File.SetUnixFileMode(path, mode & ~Others);
                }

                return true;
            }
            catch (UnauthorizedAccessException)
            {
                return false;
            }
        }
    }

    /// <summary>Creates a directory that other accounts cannot read, because it will contain password hashes.</summary>
    /// <param name="further">Permissions besides the owner's, and the group's to read.</param>
    internal static void CreateDirectory(string path, UnixFileMode further = UnixFileMode.None)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            var owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            Directory.CreateDirectory(path, owner | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | further);
        }
    }
}
