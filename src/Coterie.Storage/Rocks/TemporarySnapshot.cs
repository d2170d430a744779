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
            Directory.Delete(path, recursive: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The next temporary snapshot, or the next open of the store, removes it.
        }
    }
}
