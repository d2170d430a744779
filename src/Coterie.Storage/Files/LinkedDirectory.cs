namespace Coterie.Storage.Files;

/// <summary>Deletes directories with hard links to the table files of an open store: snapshots and scrub checkpoints.</summary>
/// <remarks>
/// Wine, and Windows without POSIX delete semantics, can keep a deleted link until the file is closed, and with it the directory. So on
/// Windows the directory first gets a unique name. What remains of it is deleted by a later call with the same path.
/// </remarks>
public static class LinkedDirectory
{
    private const string Infix = ".deleted-";

    /// <summary>Deletes the directory if it exists. Its name is free when this returns.</summary>
    /// <exception cref="IOException">It could not be deleted.</exception>
    public static void Delete(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            RenameAndDelete(new DirectoryInfo(path));
        }
        else if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private static void RenameAndDelete(DirectoryInfo directory)
    {
        if (directory.Exists)
        {
            Directory.Move(directory.FullName, directory.FullName + Infix + Path.GetRandomFileName());
        }

        IgnoringErrors(() =>
        {
            foreach (var renamed in directory.Parent!.GetDirectories(directory.Name + Infix + "*"))
            {
                IgnoringErrors(() => renamed.Delete(recursive: true));
            }
        });
    }

    private static void IgnoringErrors(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A file is still open, or the parent directory does not exist.
        }
    }
}
