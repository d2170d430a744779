namespace Coterie.Replica.RaftGroups;

/// <summary>Counts the bytes by which a node's logs exceed their size for members that fetch rows. Thread-safe.</summary>
internal sealed class HeldLogs
{
    private long _bytes;

    /// <summary>Changes one log's share.</summary>
    /// <returns>The sum of all shares.</returns>
    public long Change(long by) => Interlocked.Add(ref _bytes, by);
}
