using System.Net;
using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using Coterie.Storage.Memory;

namespace Coterie.Simulator.Runs;

/// <summary>What happens to a table whose Merkle leaves are summed.</summary>
public enum SumEvent
{
    /// <summary>One replica misses a write that is then overwritten, so its hash differs although its rows do not.</summary>
    FalseAlarm,

    /// <summary>One replica loses a row without noticing it.</summary>
    Rot,

    /// <summary>A row is deleted, and its tombstone is swept.</summary>
    Sweep,
}

/// <summary>
/// Every node has a copy of a table whose rows are overwritten steadily. After the event, the replicas must become equal, and then stop
/// reading rows.
/// </summary>
public sealed record SummedLeavesRun : ClusterRun
{
    private const int Rows = 1_500;

    /// <summary>Long enough for several comparisons of each pair, and for a tombstone to be swept.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(120);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(60);

    private readonly SumEvent _event;

    public SummedLeavesRun(SumEvent happening)
    {
        (_event, HasHints, RotsRows) = (happening, false, happening == SumEvent.Rot);
        Cluster = new() { Configure = RotsRows ? static node => Hurried.LeafChecks(Hurried.Repair(node), CheckInterval) : Hurried.Repair };
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        var (odd, version) = (cluster.Nodes[(int)(cluster.Simulation.Seed % (ulong)cluster.Nodes.Count)], 0);
        var other = cluster.Nodes.First(node => node != odd);
        var copies = cluster.Nodes.CountBy(static node => node.Datacenter).Select(static site => $"'{site.Key}': {site.Value}");

        // A write that the network loses would raise a false alarm of its own.
        cluster.Simulation.Network.ResetChance = 0;
        Ask($"CREATE KEYSPACE s WITH replication = {{'class': 'NetworkTopologyStrategy', {string.Join(", ", copies)}}}");
        Ask("CREATE TABLE s.t (k int PRIMARY KEY, v int) WITH gc_grace_seconds = 60");
        Enumerable.Range(0, Rows).Chunk(100).ToList().ForEach(Write);
        Overwrite(TimeSpan.FromSeconds(20));

        // After a pause, a write stores the sums of the leaves that were hot. They would otherwise be lost in the crash.
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        Write([0]);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
        if (_event == SumEvent.Sweep)
        {
            Ask("DELETE FROM s.t WHERE k = 0");
            cluster.Simulation.RunFor(Settling);
        }
        else
        {
            Disturb();
        }

        Overwrite(Settling);
        var read = Sum(static node => node.Counters.Trees.RowsRead.Value);
        Overwrite(TimeSpan.FromSeconds(20));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
        report.Succeeded++;
        report.Wrong = cluster.Divergence(cluster.Nodes.Count) is { } difference ? $"not equal: {difference}" : Judge(read);

        void Ask(string statement, ushort level = RegisterWorkloadOptions.All) =>
            MissedWritesRun.Must(cluster, client, other, statement, level);

        void Write(int[] keys)
        {
            var inserts = keys.Select(key => $"INSERT INTO s.t (k, v) VALUES ({key}, {++version})");
            Ask($"BEGIN UNLOGGED BATCH {string.Join("; ", inserts)} APPLY BATCH");
        }

        void Overwrite(TimeSpan time)
        {
            for (var end = cluster.Simulation.Now + time; cluster.Simulation.Now < end;)
            {
                Write([1 + (version * 31 % (Rows / 2))]);
                cluster.Simulation.RunFor(TimeSpan.FromSeconds(0.5));
            }
        }

        void Disturb()
        {
            var rows = KeyRange.Of(odd.Node!.Metadata.Table("s", "t")!.StorageId);
            odd.Crash(silent: false);
            if (_event == SumEvent.Rot)
            {
                LoseRow(new MemoryEngine(odd.Disk, client.Time, static () => TimeSpan.Zero, RowMerge.Merge), rows);
            }
            else
            {
                Ask("UPDATE s.t USING TIMESTAMP 1 SET v = -1 WHERE k = 0", RegisterWorkloadOptions.Quorum);
            }

            odd.Start();
            cluster.AwaitServing(HealLimit);
        }

        long Sum(Func<Node.CoterieNode, long> figure) => cluster.Nodes.Sum(node => figure(node.Node!));

        string? Judge(long readBefore)
        {
            var sent = Sum(static node => node.Counters.Repair.Total().RowsSent);
            var wrong = Sum(static node => node.Counters.Repair.Total().LeavesWrong);
            var readLater = Sum(static node => node.Counters.Trees.RowsRead.Value) - readBefore;
            return _event == SumEvent.Rot ? (wrong == 0 ? "the lost row was not reported" : null)
                : sent > 0 ? $"{sent} rows were sent between replicas that were equal"
                : readLater > 0 ? $"{readLater} rows were read long after the event"
                : null;
        }
    }

    /// <summary>Removes the row that the run wrote last before the event, and does not write again.</summary>
    private static void LoseRow(MemoryEngine engine, KeyRange rows)
    {
        var token = Partitioner.TokenOf(new byte[sizeof(int)]);
        var batch = new StorageBatch();
        using (var cursor = engine.Scan(StorageArea.Data, rows.Lower, rows.Upper, reverse: false))
        {
            while (cursor.MoveNext())
            {
                if (DataKey.TokenOf(cursor.Key) == token)
                {
                    batch.Delete(StorageArea.Data, cursor.Key);
                }
            }
        }

        Check.That(batch.Count == 1 && engine.CommitAsync(batch).AsTask().IsCompletedSuccessfully);
    }
}
