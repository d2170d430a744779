namespace Coterie.Simulator.Runs;

/// <summary>Like <see cref="MemberRuns.Steady"/> for the other leaderless workloads, beside an idle leader-based keyspace.</summary>
public static class SteadyMemberRuns
{
    public static CounterRun Counters { get; } = Of(MemberRuns.Counters);

    public static RowRun Rows { get; } = Of(MemberRuns.Rows);

    public static SearchRun Searches { get; } = Of(new SearchRun { Cluster = MemberRuns.Counters.Cluster, Span = MemberRuns.Steady.Span, HealLimit = MemberRuns.Steady.HealLimit });

    public static BatchRun Batches { get; } = Of(MemberRuns.Batches);

    public static UnloggedBatchRun UnloggedBatches { get; } = Of(new UnloggedBatchRun { Cluster = MemberRuns.Batches.Cluster, Span = MemberRuns.Steady.Span, HealLimit = MemberRuns.Steady.HealLimit });

    public static CollectionRun Collections { get; } = Of(MemberRuns.Collections);

    public static PaxosRun Paxos { get; } = Of(MemberRuns.Paxos);

    private static T Of<T>(T run)
        where T : ClusterRun =>
        (T)(run with { Cluster = MemberRuns.ToleratingSlowLinks(run.Cluster), Faults = MemberRuns.Steady.Faults, HasLeadersBeside = true });
}
