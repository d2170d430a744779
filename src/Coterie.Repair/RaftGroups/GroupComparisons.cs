using System.Collections.Immutable;
using Coterie.Cluster;
using Coterie.Cluster.Consensus;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Repair.RaftGroups;

/// <summary>How background passes over Raft groups are paced.</summary>
/// <param name="Interval">The pause after this node has passed over all groups that it drives.</param>
/// <param name="RowsPerSecond">The rows that each member reads per second; 0 for no background passes.</param>
public readonly record struct ComparisonPace(TimeSpan Interval, int RowsPerSecond);

/// <summary>
/// Compares the members of each Raft group of which this node is the driver, in the background and on request. A member whose rows differ
/// from a majority's is outvoted, and is told to refill them. See docs/decisions/0047-comparing-raft-members.md.
/// </summary>
public sealed class GroupComparisons(ClusterContext cluster, ComparisonPace pace, Random random, RepairCounters counters, ILogger logger)
    : BackgroundLoop
{
    private readonly FifoAsyncLock _turns = new();

    /// <summary>The tables that have differed in a group, and have not been found equal since.</summary>
    private ImmutableHashSet<(GroupId Group, StorageId Table)> _differing = [];

    /// <summary>The names of the tables whose copies are known to differ in a group that this node drives.</summary>
    public IReadOnlyList<string> DifferingIn(GroupId group) => Volatile.Read(ref _differing) is { IsEmpty: false } differing
        ? NamesOf(Driven().Where(one => one.Group.Id == group).SelectMany(static one => one.Tables)
            .Where(table => differing.Contains((group, table.StorageId))))
        : [];

    /// <summary>The groups that this node drives, each with its tables.</summary>
    internal List<(ReplicaGroup Group, List<TableSchema> Tables)> Driven()
    {
        var metadata = cluster.Metadata.Current;
        return
        [
            .. from keyspace in metadata.Stored.Values
               where keyspace.IsLeaderBased
               from @group in cluster.Maps.For(keyspace.Name)?.Groups ?? []
               where @group.Nodes.Length > 1 && DriverOf(@group) == cluster.Self
               from table in keyspace.Tables.Values
               group (Group: @group, Table: table) by @group.Id into shared
               let tables = shared.Select(static one => one.Table).DistinctBy(static table => table.StorageId)
               select (shared.First().Group, tables.ToList()),
        ];
    }

    /// <summary>Compares tables of a group at full speed, mends a difference unless the run is dry, and records the results.</summary>
    internal async Task RepairAsync(RepairRun run, ReplicaGroup group, List<TableSchema> tables, CancellationToken stopping)
    {
        var (parts, began) = (new GroupRepairParts(run, cluster.Self, group, tables), cluster.Time.GetTimestamp());
        try
        {
            var pass = new GroupPass(cluster, group, _turns, stopping) { IsDry = run.DryRun, Compared = parts.Count };
            var tally = await CompareAsync(group, pass, [.. tables.Select(TableRange.Of)]);
            if (tally.Differing.Count > 0 && !run.DryRun)
            {
                tally = await MendAsync(group, tally, parts, stopping);
            }

            parts.End(tally, cluster.Time.GetElapsedTime(began));
        }
        catch (MalformedDataException exception)
        {
            parts.Fail($"An answer that cannot be: {exception.Message}");
        }
    }

    protected override async Task RunAsync()
    {
        while (pace.RowsPerSecond > 0)
        {
            await Task.Delay(pace.Interval, cluster.Time, Stopping);

            // Visit the groups in random order. Progress is not stored, so with a fixed order a node that restarts often
            // would never reach the last groups.
            var groups = Driven().Select(static one => one.Group.Id).ToArray();
            random.Shuffle(groups);
            ImmutableInterlocked.Update(ref _differing, known => known.Except(known.Where(one => !groups.Contains(one.Group))));
            foreach (var id in groups)
            {
                if (Driven().Find(one => one.Group.Id == id) is not ({ } group, var tables))
                {
                    continue;
                }

                var pass = new GroupPass(cluster, group, _turns, Stopping) { RowsPerSecond = pace.RowsPerSecond };
                if (await CompareAsync(group, pass, FromRandomPlace(tables)) is { Differing.Count: > 0 } tally)
                {
                    await MendAsync(group, tally, parts: null, Stopping);
                }
            }
        }
    }

    private static List<string> NamesOf(IEnumerable<TableSchema> tables) =>
        [.. tables.Select(static table => $"{table.Keyspace}.{table.OwnerName}").Distinct()];

    /// <summary>
    /// Returns the member that runs the group's comparisons. It is the first live member, starting at a position that the group's id
    /// selects, which spreads the work over the nodes.
    /// </summary>
    private NodeId DriverOf(ReplicaGroup group)
    {
        var members = group.Nodes.Except(group.Joining).Order().ToList();
        var first = (int)(group.Id.Value % (ulong)Math.Max(1, members.Count));
        return members.Skip(first).Concat(members).FirstOrDefault(member => member == cluster.Self || cluster.Liveness.IsAlive(member));
    }

    /// <summary>All rows of the tables, beginning at a random token of a random table.</summary>
    private List<TableRange> FromRandomPlace(List<TableSchema> tables)
    {
        var first = random.Next(tables.Count);
        var (table, token) = (tables[first], new Token(random.NextInt64(long.MinValue + 1, long.MaxValue)));
        return
        [
            new(table, KeyRange.OfTokens(table.StorageId, token, new Token(long.MaxValue))),
            .. tables.Skip(first + 1).Concat(tables.Take(first)).Select(TableRange.Of),
            new(table, KeyRange.OfTokens(table.StorageId, Token.Minimum, token)),
        ];
    }

    /// <summary>Runs a pass, and records which tables differ.</summary>
    private async Task<MemberTally> CompareAsync(ReplicaGroup group, GroupPass pass, List<TableRange> ranges)
    {
        var tally = await pass.RunAsync(ranges);
        var differing = tally.Differing.Select(table => (group.Id, table.StorageId)).ToList();
        if (differing.Count > 0)
        {
            ImmutableInterlocked.Update(ref _differing, known => known.Union(differing));
            counters.GroupsDifferent.Increment();
            logger.MembersDiffer(group.Id, string.Join(", ", NamesOf(tally.Differing)));
        }
        else if (tally.Missed.Count == 0)
        {
            ImmutableInterlocked.Update(ref _differing, known => known.Except(ranges.Select(range => (group.Id, range.Table.StorageId))));
            counters.GroupsEqual.Increment();
        }

        return tally;
    }

    /// <summary>Compares all of the group's tables, refills the members that a majority outvotes, and compares once more.</summary>
    /// <param name="found">The pass that has found a difference. It may have covered only some rows.</param>
    /// <returns>The result of the last pass.</returns>
    private async Task<MemberTally> MendAsync(ReplicaGroup group, MemberTally found, GroupRepairParts? parts, CancellationToken stopping)
    {
        if (Driven().Find(one => one.Group.Id == group.Id) is not ({ } current, var tables))
        {
            return found;
        }

        List<TableRange> all = [.. tables.Select(TableRange.Of)];
        var whole = await CompareAsync(current, new GroupPass(cluster, current, _turns, stopping) { Outvoted = found.Outvoted }, all);
        if (whole.Outvoted is not [_, ..] outvoted)
        {
            if (whole.Differing.Count > 0)
            {
                logger.NoMajority(group.Id);
            }

            return whole;
        }

        foreach (var member in outvoted)
        {
            var reply = await ComparisonRound.AskAsync(cluster, member, Verb.GroupRefill, new RefillRequest(group.Id).ToBytes(), stopping);
            if (reply.Status == ReplyStatus.Ok)
            {
                counters.MembersRefilled.Increment();
                logger.Refilling(group.Id, member);
            }
        }

        var after = new GroupPass(cluster, current, _turns, stopping)
        {
            Refilled = outvoted,
            Compared = (table, digests) => parts?.CountSent(table, digests, outvoted),
        };
        return await CompareAsync(current, after, all);
    }
}
