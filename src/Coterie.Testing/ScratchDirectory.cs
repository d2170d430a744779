using System.ComponentModel;
using System.Diagnostics;

namespace Coterie.Testing;

/// <summary>A temporary directory that goes away with its owner, even if the test's process is killed.</summary>
/// <remarks>
/// On Linux and macOS a shell waits for the end of a pipe that this process holds, and then removes the directory. Where there is no shell, or it was killed too, the next cluster
/// of any process removes the directories whose lock nobody holds.
/// </remarks>
internal sealed class ScratchDirectory : IDisposable
{
    private const string Prefix = "coterie-testing-";
    private const string LockName = "owner.lock";

    private readonly DirectoryInfo _directory;
    private readonly FileStream _lock;
    private readonly Process? _sweeper;
    private int _isDisposed;

    public ScratchDirectory()
    {
        RemoveOrphans();
        _directory = Directory.CreateTempSubdirectory(Prefix);

        // Locked before it has the name that others look for.
        var unnamed = System.IO.Path.Combine(Path, LockName + ".new");
        _lock = new FileStream(unnamed, FileMode.CreateNew, FileAccess.Write, OperatingSystem.IsWindows() ? FileShare.Delete : FileShare.None);
        File.Move(unnamed, System.IO.Path.Combine(Path, LockName));
        _sweeper = StartSweeper(Path);
    }

    public string Path => _directory.FullName;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
        {
            return;
        }

        _sweeper?.Kill();
        _sweeper?.WaitForExit();
        _sweeper?.Dispose();

        // Once the lock is free, a cluster that starts may remove the directory too.
        _lock.Dispose();
        TryRemove(Path);
    }

    private static void RemoveOrphans()
    {
        foreach (var directory in Directory.EnumerateDirectories(System.IO.Path.GetTempPath(), Prefix + "*"))
        {
            try
            {
                File.OpenHandle(System.IO.Path.Combine(directory, LockName), FileMode.Open, FileAccess.Write, FileShare.None).Dispose();
                TryRemove(directory);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It is in use, another user's, or not a cluster's.
            }
        }
    }

    private static void TryRemove(string directory)
    {
        try
        {
            Directory.Delete(directory, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Somebody else removes it at the same time, or a virus scanner holds a file. That is no reason to fail a test.
        }
    }

    private static Process? StartSweeper(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return null;
        }

        try
        {
            // Ctrl-C reaches the shell too, and must not end it before this process has ended.
            return Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "trap '' INT TERM HUP; read -r _; exec rm -rf -- \"$0\"", directory])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
        }
        catch (Win32Exception)
        {
            // An image without a shell.
            return null;
        }
    }
}
