using Coterie.Model.Formats;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Tests.Recovery.LossSteps;
using static Coterie.Simulator.Tests.Recovery.RangeSteps;

namespace Coterie.Simulator.Tests.Members;

/// <summary>A node clears and opens its new ranges, although their entries are rebuilt meanwhile.</summary>
public sealed class ClearedRangeTests
{
    [Fact]
    [Quick]
    public void A_move_ends_although_the_format_level_rises_while_new_ranges_are_opened() =>
        Run(RollingUpgrade.Before(Nodes(5)), copies: 1, Leaderless, static script =>
        {
            var nodes = script.Cluster.Nodes.ToList();
            nodes.ForEach(static node => node.Program = FormatLevel.Newest);
            script.RestartAll();

            // With these tables, the slow node needs some seconds for its ranges.
            script.Must([.. Enumerable.Range(0, 10).Select(static table => $"CREATE TABLE r.t{table} (k int PRIMARY KEY)")]);
            nodes[4].SlowDisk.SyncDelay = TimeSpan.FromMilliseconds(100);
            script.Must("ALTER KEYSPACE r WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
            script.Await(() => script.Cluster.Newest.Ring.Change is not null);
            script.Wait(0.6);
            var formats = nodes[0].Node!.Formats!;
            script.Cluster.Simulation.Run(nodes[0].Machine.Process!, () => formats.RaiseAsync(false, CancellationToken.None), Script.Limit);
            script.Write("r", 0, RowCount);

            script.Await(() => script.Cluster.Newest.Ring.Change is null);
            Assert.Equal(FormatLevel.Newest, script.Cluster.Newest.FormatLevel);
            Assert.Equal(Below(RowCount), script.KeysOf("r"));
        });
}
