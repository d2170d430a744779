using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>An empty file in each named snapshot. A node that finds it in its store knows that the store was rolled back.</summary>
public static class SnapshotMark
{
    private const string Name = "coterie.snapshot";

    public static bool IsIn(string store) => File.Exists(Path.Combine(store, Name));

    /// <exception cref="IOException">The file could not be removed.</exception>
    public static void Remove(string store) => DurableFile.Delete(Path.Combine(store, Name));

    internal static void Write(string snapshot) => DurableFile.Write(Path.Combine(snapshot, Name), []);
}
