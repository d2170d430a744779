using System.Collections.Immutable;
using Coterie.Cluster;
using Coterie.Cluster.Consensus;
using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Schema;

namespace Coterie.Repair.RaftGroups;

/// <summary>A range of one table that a pass has still to compare.</summary>
internal readonly record struct TableRange(TableSchema Table, KeyRange Range)
{
    public static TableRange Of(TableSchema table) => new(table, KeyRange.Of(table.StorageId));
}

/// <summary>One pass over a Raft group's rows. It takes as many rounds as it needs, so that no snapshot is kept for long.</summary>
/// <param name="turns">
/// A lock that is held during each round. A member can be in only one round at a time, so this node's passes take turns.
/// </param>
internal sealed class GroupPass(ClusterContext cluster, ReplicaGroup group, FifoAsyncLock turns, CancellationToken stopping)
{
    private const int AttemptsMax = 30;
    private const int CostPerRound = 64 * 1024;

    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RefillWaitMax = TimeSpan.FromHours(1);

    private readonly Stack<TableRange> _left = [];

    public MemberTally Tally { get; } = new(group.Nodes);

    /// <summary>
    /// The rate limit of a background pass; null for a pass at full speed. A background pass also does not wait for an absent member,
    /// and ends at the first difference.
    /// </summary>
    public int? RowsPerSecond { get; init; }

    /// <summary>Whether the pass only compares. Otherwise it tells the outvoted members not to lead.</summary>
    public bool IsDry { get; init; }

    /// <summary>The members that an earlier pass has outvoted.</summary>
    public ImmutableArray<NodeId> Outvoted { get; init; } = [];

    /// <summary>The members that are being refilled. The pass waits for them.</summary>
    public ImmutableArray<NodeId> Refilled { get; init; } = [];

    /// <summary>Called with the digests of each page.</summary>
    public Action<TableSchema, IReadOnlyDictionary<NodeId, PageDigest>>? Compared { get; init; }

    private bool IsOver => _left.Count == 0 || (RowsPerSecond is not null && Tally.Differing.Count > 0);

    /// <exception cref="MalformedDataException">A member's answer is invalid.</exception>
    public async Task<MemberTally> RunAsync(IEnumerable<TableRange> ranges)
    {
        foreach (var range in ranges.Reverse())
        {
            _left.Push(range);
        }

        var (began, failures) = (cluster.Time.GetTimestamp(), 0);
        while (!IsOver)
        {
            var isLastAttempt = failures >= AttemptsMax || group.Nodes.Count(IsAlive) < 2;
            var round = new ComparisonRound(cluster, group.Id, group.Nodes, stopping);
            var (cost, isInterrupted) = await RunAsync(round, isLastAttempt);
            if (isInterrupted && isLastAttempt && cost is null)
            {
                GiveUp(round);
                break;
            }

            var awaitsRefill = cluster.Time.GetElapsedTime(began) < RefillWaitMax
                && Refilled.Any(member => round.Absent.GetValueOrDefault(member) == ComparisonRound.IsFetching(member));
            failures = cost is not null || awaitsRefill ? 0 : failures + 1;
            var owed = RowsPerSecond is { } rate ? TimeSpan.FromSeconds((double)(cost ?? 0) / rate) : TimeSpan.Zero;
            await Task.Delay(owed + (isInterrupted ? RetryPause : TimeSpan.Zero), cluster.Time, stopping);
        }

        return Tally;
    }

    private bool IsAlive(NodeId member) => member == cluster.Self || cluster.Liveness.IsAlive(member);

    /// <returns>The cost of the pages that were compared, or null if there were none; and whether too few members answered.</returns>
    private async Task<(long? Cost, bool IsInterrupted)> RunAsync(ComparisonRound round, bool isLastAttempt)
    {
        await turns.EnterAsync(stopping);
        try
        {
            long? cost = null;
            await round.BeginAsync(cluster.Metadata.Current.Epoch, IsDry ? [] : Outvoted.AddRange(Tally.Outvoted));
            var began = cluster.Time.GetTimestamp();
            while (!IsOver && (cost ?? 0) < CostPerRound && cluster.Time.GetElapsedTime(began) < RoundMax)
            {
                var (table, range) = _left.Peek();
                var digests = await round.DigestAsync(range);
                if (digests.Count < 2 || (!isLastAttempt && round.Absent.Keys.Any(IsAwaited)))
                {
                    return (cost, true);
                }

                Record(table, round, digests);
                cost = (cost ?? 0) + digests.Values.Max(static digest => digest.Cost);
                var end = digests.Values.First().End;
                _left.Pop();
                if (!end.AsSpan().SequenceEqual(range.Upper))
                {
                    _left.Push(new TableRange(table, range with { Lower = end }));
                }
            }

            return (cost, false);
        }
        finally
        {
            round.End();
            turns.Leave();
        }
    }

    /// <summary>Whether the pass waits for this member, by comparing a page again if the member was absent from it.</summary>
    private bool IsAwaited(NodeId member) => RowsPerSecond is null && IsAlive(member) && !Tally.Missed.ContainsKey(member);

    private void Record(TableSchema table, ComparisonRound round, Dictionary<NodeId, PageDigest> digests)
    {
        foreach (var (member, reason) in round.Absent)
        {
            Tally.Miss(member, reason);
        }

        Tally.Add(table, digests);
        Compared?.Invoke(table, digests);
    }

    /// <summary>Records that no member was compared to the end.</summary>
    private void GiveUp(ComparisonRound round)
    {
        foreach (var member in group.Nodes)
        {
            Tally.Miss(member, round.Absent.GetValueOrDefault(member) ?? round.Absent.Values.First());
        }
    }
}
