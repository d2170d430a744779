using Coterie.Model.Consistency;

namespace Coterie.Quorum.Tests;

public sealed class QuorumMathTests
{
    /// <summary>Checks by enumeration that every R of N replicas overlap every W of them exactly when R + W > N.</summary>
    [Fact]
    public void Quorums_overlap_exactly_when_the_formula_says_so()
    {
        for (var replicas = 1; replicas <= 5; replicas++)
        {
            for (var reads = 1; reads <= replicas; reads++)
            {
                for (var writes = 1; writes <= replicas; writes++)
                {
                    Assert.Equal(AllMeet(replicas, reads, writes), QuorumMath.ReadsMeetWrites(replicas, reads, writes));
                }

                Assert.Equal(AllMeet(replicas, reads, reads), QuorumMath.ReadsMeetReads(replicas, reads));
            }

            Assert.True(QuorumMath.ReadsMeetReads(replicas, ReplicaCounts.Majority(replicas)));
            Assert.False(QuorumMath.ReadsMeetReads(replicas, ReplicaCounts.Majority(replicas) - 1));
            Assert.Equal((replicas - 1) / 2, QuorumMath.MayBeDown(replicas, ReplicaCounts.Majority(replicas)));
        }
    }

    private static bool AllMeet(int replicas, int first, int second)
    {
        for (var left = 0; left < 1 << replicas; left++)
        {
            for (var right = 0; right < 1 << replicas; right++)
            {
                if (int.PopCount(left) == first && int.PopCount(right) == second && (left & right) == 0)
                {
                    return false;
                }
            }
        }

        return true;
    }
}
