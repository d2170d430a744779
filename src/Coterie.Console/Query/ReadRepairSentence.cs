using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Query;

/// <summary>Explains a read whose replicas disagreed.</summary>
internal static class ReadRepairSentence
{
    /// <returns>Null if no replica was stale.</returns>
    public static string? Of(QueryVote vote, Func<ReplicaVote, string> nameOf)
    {
        var stale = Names(static replica => replica.Stale);
        var repaired = Names(static replica => replica.Repaired);
        return stale.Count == 0 ? null
            : $"The replicas disagreed: {ClusterText.List(stale)} had missed a write. "
                + "The newest write wins, even if only one replica has it. "
                + (repaired.Count == 0
                    ? "The read returned it without waiting for a repair."
                    : $"The read returned it, and copied it to {ClusterText.List(repaired)}. That is read repair.");

        List<string> Names(Func<ReplicaVote, bool> which) => [.. vote.Replicas.Where(which).Select(nameOf).Order(StringComparer.Ordinal)];
    }
}
