using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Replica.Tables;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Storage;
using static Coterie.Simulator.Checkers.StoredKeys;

namespace Coterie.Simulator.Checkers;

/// <summary>
/// Checks that a replica which calls a range complete has the rows that it must have. It samples rows that all replicas have stored, in
/// tables from which nothing is swept during a run. Every complete copy must have them from then on, whatever was lost or has moved.
/// </summary>
public sealed class CompletenessWatch(SimulatedCluster cluster)
{
    private const int SamplesMax = 64;

    private static readonly TimeSpan WatchedEvery = TimeSpan.FromMilliseconds(500);

    private readonly SeededRandom _random = cluster.Simulation.RandomStream("completeness");
    private readonly List<Sample> _samples = [];

    /// <summary>The first violation, or null if there is none.</summary>
    public string? Wrong { get; private set; }

    /// <summary>Samples and checks now, and again every half second.</summary>
    public void Watch()
    {
        var running = cluster.Nodes.Where(static node => node is { Node.Ranges: not null, HasEarlierCopy: false, WasGivenUp: false })
            .ToList();
        if (_samples.Count < SamplesMax && running.Count > 0)
        {
            TakeSample(running[_random.Next(running.Count)], running);
        }

        running.ForEach(node => node.Machine.Process!.Inspect(() => _samples.ForEach(sample => Check(node, sample))));
        cluster.Simulation.Network.After(WatchedEvery, Watch);
    }

    private static bool KeepsRows(TableSchema table) => table is { PartOf: null, Dropped.IsEmpty: true }
        && table.Options is { GcGrace.TotalDays: >= 1, DefaultTimeToLiveSeconds: 0, MaxTimeToLiveSeconds: 0 };

    private void TakeSample(SimulatedNode source, List<SimulatedNode> running)
    {
        var metadata = cluster.Newest;
        if (source.Node!.Metadata.Epoch != metadata.Epoch || metadata.TablesInUse.Where(KeepsRows).ToList() is not [_, ..] tables)
        {
            return;
        }

        var table = tables[_random.Next(tables.Count)];
        var keys = KeyRange.OfTokens(table.StorageId, new Token(_random.NextInt64(long.MinValue, long.MaxValue)), new Token(long.MaxValue));
        var key = Undamaged(source, engine =>
        {
            using var cursor = engine.Scan(StorageArea.Data, keys.Lower, keys.Upper, reverse: false);
            return cursor.MoveNext() ? cursor.Key.ToArray() : null;
        });
        if (key is not null && source.Node.Maps!.For(table.Keyspace)?.GroupOf(DataKey.TokenOf(key)) is { } group
            && group.Nodes.All(id => running.Exists(node => node.Node!.Id == id && Has(node, key))))
        {
            // The row's entry is committed, so no later than the highest commit index.
            var members = running.SelectMany(static node => node.Node!.Groups).Where(member => member.Group.Id == group.Id);
            var index = metadata.Keyspaces[table.Keyspace].IsLeaderBased
                ? members.Max(static member => (long?)member.Committed) ?? 0
                : (long?)null;
            _samples.Add(new Sample(table, key, metadata.Epoch, group.Id, index));
        }
    }

    private void Check(SimulatedNode node, Sample sample)
    {
        var running = node.Node!;
        if (running.Metadata.Epoch < sample.Epoch || running.Metadata.Table(sample.Table.Keyspace, sample.Table.Name) is not { } table
            || !KeepsRows(table) || running.Ranges!.Of(sample.Table.StorageId, DataKey.TokenOf(sample.Key)) != RangeState.Complete)
        {
            return;
        }

        // A range that has lost all its copies does not wait for them if its table was dropped or truncated (decision 0056).
        if (table.StorageId != sample.Table.StorageId && running.Deletes!.Exchanges.IsStandIn())
        {
            return;
        }

        // A Raft member may lag. It must have the row once it has applied its entry, and must not be complete if it never knew a leader.
        var mustHave = sample.Index is not { } index || running.Groups.Any(member => member.Group.Id == sample.Group
            && member.Group.Present.Contains(running.Id) && (member.Applied >= index || member.Term == 0));

        // A sweep removes the rows that a deletion of their partition shadows, at any age. Such a partition has a header.
        byte[] header = [.. sample.Key[..DataKey.PartitionLengthOf(sample.Key)], (byte)EntryKind.Header];
        if (mustHave && !Has(node, sample.Key) && !Has(node, header))
        {
            Wrong ??= $"{node.Machine.Name} calls its range of {table.Keyspace}.{table.Name} complete at {cluster.Simulation.Now}, "
                + $"but lacks {Convert.ToHexString(sample.Key)}, which all replicas had";
        }

        cluster.Probes.Hit("complete copy checked after a lost disk", mustHave && node.StoresLost > 0 ? 1 : 0);
    }

    /// <param name="Index">In a leader-based table, an index of the group's log that includes the row; otherwise null.</param>
    private sealed record Sample(TableSchema Table, byte[] Key, Epoch Epoch, GroupId Group, long? Index);
}
