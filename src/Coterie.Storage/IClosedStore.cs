namespace Coterie.Storage;

/// <summary>Read-only access to the rows of a store that no node has open: a snapshot, or a part of a backup.</summary>
public interface IClosedStore : IAsyncDisposable
{
    /// <summary>Scans the rows with <c>lower ≤ key &lt; upper</c> in byte order.</summary>
    IStorageCursor Scan(ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper);
}
