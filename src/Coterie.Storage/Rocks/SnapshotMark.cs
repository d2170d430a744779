using System.Text;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>
/// A file in each named snapshot, with its name. A node that finds it in its store knows that the store was rolled back, and to what.
/// Version 0.12.0 left it empty.
/// </summary>
public static class SnapshotMark
{
    /// <summary>The mark of a store that an operator has declared to be part of a rollback. No snapshot can have this name.</summary>
    public const string Declared = ".declared";

    private const string Name = "coterie.snapshot";

    /// <summary>The snapshot's name; null if the store has no mark.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public static string? In(string store) => Path.Combine(store, Name) is var path && File.Exists(path) ? File.ReadAllText(path) : null;

    /// <exception cref="IOException">The file could not be written.</exception>
    public static void Write(string store, string name) => DurableFile.Write(Path.Combine(store, Name), Encoding.UTF8.GetBytes(name));

    /// <exception cref="IOException">The file could not be removed.</exception>
    public static void Remove(string store) => DurableFile.Delete(Path.Combine(store, Name));
}
