using Coterie.Model.Consistency;

namespace Coterie.Raft;

internal static class Quorum
{
    /// <summary>Given each member's last index, returns the highest index that a majority has reached.</summary>
    public static long CommonTo(ReadOnlySpan<long> indexes)
    {
        Span<long> sorted = stackalloc long[indexes.Length];
        indexes.CopyTo(sorted);
        sorted.Sort();
        return sorted[indexes.Length - ReplicaCounts.Majority(indexes.Length)];
    }
}
