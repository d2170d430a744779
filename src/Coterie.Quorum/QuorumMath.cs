namespace Coterie.Quorum;

/// <summary>The guarantees of N, R and W. After Gifford, "Weighted Voting for Replicated Data" (1979), with equal weights.</summary>
public static class QuorumMath
{
    /// <summary>R + W &gt; N: every read quorum overlaps every write quorum, so a read sees the latest acknowledged write.</summary>
    public static bool ReadsMeetWrites(int replicas, int reads, int writes) => reads + writes > replicas;

    /// <summary>2R &gt; N: any two read quorums overlap, which with blocking read repair makes reads monotonic.</summary>
    public static bool ReadsMeetReads(int replicas, int reads) => 2 * reads > replicas;

    /// <summary>How many replicas may be down while the required number can still reply; negative if there are too few in total.</summary>
    public static int MayBeDown(int replicas, int required) => replicas - required;

    /// <summary>
    /// The probability that random sets of R and W replicas are disjoint: C(N − W, R) / C(N, R). Assumes that a write reaches only W
    /// replicas. After Bailis and others, "Probabilistically Bounded Staleness for Practical Partial Quorums", VLDB 2012, §3.1.
    /// </summary>
    public static double MissesBlindly(int replicas, int reads, int writes) =>
        (double)Binomial.Choose(replicas - writes, reads) / Binomial.Choose(replicas, reads);
}
