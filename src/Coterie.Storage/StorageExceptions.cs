using Coterie.Model.Formats;

namespace Coterie.Storage;

/// <summary>The disk is full, and the batch was not applied. Reads continue, and writes resume when there is space.</summary>
public sealed class StorageFullException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A write or sync failed, or an earlier failure stopped the engine. The write is never retried or acknowledged.</summary>
public sealed class StorageFailedException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>Stored data is corrupt. The message names the file and, if known, the offset.</summary>
public sealed class StorageCorruptException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// The store's format level is too new for this program. This is never treated as corruption: the store is intact and unchanged, and a
/// newer program can open it.
/// </summary>
/// <param name="store">A description of the store, for the message.</param>
/// <param name="stored">The store's format level.</param>
/// <param name="newest">The highest format level that this program reads.</param>
/// <param name="firstVersion">The first released version that reads the store, if that is known.</param>
public sealed class StorageTooNewException(string store, FormatLevel stored, FormatLevel newest, string? firstVersion)
    : Exception($"{store} has the format level {stored}, and this program reads none above {newest}. Start {Version(firstVersion)}; the store was left as it is")
{
    private static string Version(string? first) => first is null ? "a newer version of Coterie" : $"Coterie {first} or a later version";
}
