namespace Coterie.Storage.Rocks;

/// <summary>
/// The one place that parses RocksDB's errors. The C API reports them as text (<c>Status::ToString</c>): a fixed prefix for the code, one
/// for the sub-code, then the operation and the file.
/// </summary>
internal static class RocksErrors
{
    private const string Corruption = "Corruption";
    private const string Stall = "Result incomplete: Write stall";
    private const string NoSpace = "IO error: No space left on device";
    private const string SpaceLimit = "IO error: Space limit reached";

    private static readonly string[] FailedMerges = ["Merge operator failed", "Could not perform merge"];
    private static readonly string[] Syncs =
        [": While fsync", ": While fdatasync", ": While sync_file_range", "fcntl(F_FULLFSYNC)", "FlushFileBuffers"];

    /// <summary>The exception for a failed commit. Any error that does not clearly mean "full" is fatal.</summary>
    /// <remarks>"No space" from a sync is fatal too: after a failed fsync, the disk's contents are unknown.</remarks>
    internal static Exception OfCommit(string status) => IsStall(status) || IsFull(status)
        ? new StorageFullException(status)
        : Fatal(status);

    /// <summary>The exception after which nothing is written. If damage caused it, that is its inner exception.</summary>
    internal static StorageFailedException Fatal(string status) =>
        new(status, IsDamage(status) ? new StorageCorruptException(status) : null);

    internal static Exception OfRead(string status) => IsDamage(status)
        ? new StorageCorruptException(status)
        : new StorageFailedException(status);

    /// <param name="status">RocksDB's error, which does not name the file if a log is damaged.</param>
    /// <param name="path">The store's directory.</param>
    /// <param name="tail">What was unreadable at the ends of the logs and the manifest.</param>
    internal static Exception OfOpen(string status, string path, string tail) => IsDamage(status)
        ? new StorageCorruptException(
            $"The store in {path} is damaged and stays closed: {TableFileSearch.WithFile(status, path)}. {tail}")
        : IsFull(status) ? new StorageFullException($"The store in {path} cannot be opened: {status}")
        : new StorageFailedException($"The store in {path} cannot be opened: {status}");

    /// <summary>Whether the error is a write stall: the write was not applied, because memtables must be flushed first.</summary>
    internal static bool IsStall(string status) => status.StartsWith(Stall, StringComparison.Ordinal);

    internal static bool IsNotCached(ReadOnlySpan<byte> status) => status.StartsWith("Result incomplete: "u8);

    /// <summary>Whether the error means corruption. RocksDB also reports a failed merge as corruption, but Coterie's merge operator fails only for lack of
    /// memory, by a bug, or on a long row in a cached scan, and the store is then intact.</summary>
    internal static bool IsDamage(string status) => status.StartsWith(Corruption, StringComparison.Ordinal)
        && !FailedMerges.Any(merge => status.Contains(merge, StringComparison.Ordinal));

    private static bool IsFull(string status) =>
        (status.StartsWith(NoSpace, StringComparison.Ordinal) || status.StartsWith(SpaceLimit, StringComparison.Ordinal))
        && !Syncs.Any(sync => status.Contains(sync, StringComparison.Ordinal));
}
