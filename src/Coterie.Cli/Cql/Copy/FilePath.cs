using Coterie.Cli.Terminals;

namespace Coterie.Cli.Cql.Copy;

/// <summary>Helpers for the file paths in shell statements.</summary>
internal static class FilePath
{
    public static bool IsStandardInput(string path) => path is "/dev/stdin" or "/dev/fd/0" or "/proc/self/fd/0";

    public static string Expand(string path) =>
        path.StartsWith("~/", StringComparison.Ordinal) ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), path[2..]) : path;

    /// <summary>Writes a file atomically, with the mode of the one that it replaces. Paths under /dev/ are written directly.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static async Task WriteWholeAsync(string path, Func<Stream, Task> write)
    {
        var isFile = !path.StartsWith("/dev/", StringComparison.Ordinal);
        var written = isFile ? path + ".part" : path;
        try
        {
            await using (var file = new FileStream(written, isFile ? FileMode.Create : FileMode.Open, FileAccess.Write, FileShare.Read, bufferSize: 0))
            {
                if (isFile && !OperatingSystem.IsWindows() && File.Exists(path))
                {
                    File.SetUnixFileMode(file.SafeFileHandle, File.GetUnixFileMode(path));
                }

                await TerminalOutput.WriteBytesAsync(file, write);
            }

            if (isFile)
            {
                File.Move(written, path, overwrite: true);
            }
        }
        catch when (isFile)
        {
            File.Delete(written);
            throw;
        }
    }
}
