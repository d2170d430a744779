using Coterie.Model.Messages;

namespace Coterie.Repair.Exchanges;

/// <summary>Decides in which direction to send each row that differs between two replicas. Does no I/O.</summary>
/// <remarks>A row missing on one side is sent there. If both sides have it, the newer version is first merged into the older side, which is often enough. A
/// second pass sends the rows that still differ in both directions, so both sides end up with all that either had. A recently written row is probably in
/// flight, so it waits (<see cref="InFlightRows"/>), unless it holds a tombstone older than <see cref="ExchangeTopic.Cut"/>.</remarks>
internal static class RowComparison
{
    /// <param name="local">The driving replica's rows, in key order.</param>
    /// <param name="unknown">The indexes into <paramref name="local"/> of rows that are missing or different on the peer.</param>
    /// <param name="others">The peer's rows that are missing or different on the driving replica.</param>
    public static RowTransfers Compare(IReadOnlyList<RowSummary> local, IReadOnlyList<int> unknown, IReadOnlyList<RowSummary> others)
    {
        var theirs = others.ToDictionary(static row => row.Key, KeyComparer.Instance);
        var toPeer = new List<byte[]>();
        var toLocal = new List<byte[]>();
        var lookAgain = new List<byte[]>();
        var waiting = new List<byte[]>();
        foreach (var index in unknown)
        {
            var mine = local[index];
            var isThere = theirs.Remove(mine.Key, out var other);
            if (IsInFlight(mine, isThere ? other : null))
            {
                waiting.Add(mine.Key);
                continue;
            }

            if (!isThere || mine.Newest >= other.Newest)
            {
                toPeer.Add(mine.Key);
            }

            if (isThere && other.Newest >= mine.Newest)
            {
                toLocal.Add(mine.Key);
            }

            if (isThere && mine.Newest != other.Newest)
            {
                lookAgain.Add(mine.Key);
            }
        }

        foreach (var other in others)
        {
            if (theirs.ContainsKey(other.Key))
            {
                (IsInFlight(other, null) ? waiting : toLocal).Add(other.Key);
            }
        }

        return new RowTransfers(toPeer, toLocal, lookAgain, waiting);
    }

    private static bool IsInFlight(RowSummary row, RowSummary? other) =>
        (row.IsRecent || other is { IsRecent: true }) && !row.HasOldTombstone && other is not { HasOldTombstone: true };
}

/// <param name="ToPeer">The keys of rows that the driving replica sends.</param>
/// <param name="ToLocal">The keys of rows that the driving replica fetches.</param>
/// <param name="LookAgain">The keys that may still differ after these transfers.</param>
/// <param name="Waiting">The keys of recently written rows, which may differ only because a write is in flight.</param>
internal sealed record RowTransfers(
    IReadOnlyList<byte[]> ToPeer, IReadOnlyList<byte[]> ToLocal, IReadOnlyList<byte[]> LookAgain, IReadOnlyList<byte[]> Waiting);

internal sealed class KeyComparer : IEqualityComparer<byte[]>
{
    public static KeyComparer Instance { get; } = new();

    public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

    public int GetHashCode(byte[] obj)
    {
        var hash = new HashCode();
        hash.AddBytes(obj);
        return hash.ToHashCode();
    }
}
