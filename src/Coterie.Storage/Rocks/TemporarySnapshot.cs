using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>A temporary snapshot of the store, for copying. It is deleted on Dispose or, after a crash, at the next open.</summary>
/// <param name="path">The snapshot's directory.</param>
public sealed class TemporarySnapshot(string path) : IDisposable
{
    public string Path => path;

    public void Dispose()
    {
        try
        {
            LinkedDirectory.Delete(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Ignored: the directory is removed when the next temporary snapshot is taken or the store is next opened.
        }
    }
}
