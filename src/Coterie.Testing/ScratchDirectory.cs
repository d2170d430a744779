using System.ComponentModel;
using System.Diagnostics;

namespace Coterie.Testing;

/// <summary>A temporary directory that is deleted on disposal, or even if the test process is killed.</summary>
/// <remarks>On Linux and macOS, a child shell deletes the directory once this process exits, which the shell detects by a pipe closing. If there is no shell,
/// or it was killed too, the next cluster to start in any process deletes all such directories that are no longer locked.</remarks>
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

        // Lock the file before giving it the name that other processes look for.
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

        // Once the lock is released, another cluster that is starting may delete this directory at the same time, which is harmless.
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
                // The directory is in use, belongs to another user, or is not a cluster's.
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
            // Another process is deleting it too, or a virus scanner holds a file. Neither should fail a test.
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
            // The shell ignores signals: Ctrl-C reaches it too, and it must outlive this process to delete the directory.
            return Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "trap '' INT TERM HUP; read -r _; exec rm -rf -- \"$0\"", directory])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
        }
        catch (Win32Exception)
        {
            // No shell is available, as in a minimal container image. A later cluster deletes any leftover directory.
            return null;
        }
    }
}
