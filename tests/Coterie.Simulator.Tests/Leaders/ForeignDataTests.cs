using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage.Memory;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>
/// Tests operator mistakes in a leader-based keyspace: starting a node with the wrong data or a wrong clock. That node is refused and the
/// others continue without losing a write. Two nodes never both acknowledge under one identity.
/// </summary>
public sealed class ForeignDataTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>The node whose data was copied keeps running, so two nodes claim one identity.</summary>
    [Fact]
    public void A_node_with_a_copy_of_another_nodes_data_is_refused_without_harming_the_cluster() =>
        Seeds.Run(6, static seed => Run(seed, run =>
        {
            var own = run.First.ChangeDisk(run.Cluster.Nodes[1].Disk.Copy());
            run.First.Start();
            run.AssertProgress();
            Assert.Contains("answers at 10.0.0.2:7000, and the node at 10.0.0.1:7000 would be the same one", run.First.Refused, StringComparison.Ordinal);
            run.First.ChangeDisk(own);
            run.First.Start();
        }));

    [Fact]
    public void A_node_with_the_data_of_a_cluster_of_the_same_name_acknowledges_nothing() =>
        Seeds.Run(6, static seed => Run(seed, run =>
        {
            var own = run.First.ChangeDisk(DiskOfAnotherCluster(run.Cluster.Simulation.Seed + 1_000));
            run.First.Start();
            run.AssertProgress();
            Assert.Contains(nameof(Coterie.Cluster.Transport.HandshakeRefusal.WrongCluster), run.Cluster.Log.Tail(100_000), StringComparison.Ordinal);
            run.First.ChangeDisk(own);
            run.First.Start();
        }));

    /// <summary>Uses the default clock skew limit. Without the limit the node is admitted: see <see cref="LeaderTests"/>.</summary>
    [Fact]
    public void A_node_whose_clock_is_an_hour_off_is_refused_and_learns_the_time_from_that_handshake() =>
        Seeds.Run(6, static seed => Run(seed, run =>
        {
            var off = seed % 2 == 0 ? TimeSpan.FromHours(1) : TimeSpan.FromHours(-1);
            run.First.Crash(silent: true);
            run.First.Machine.Clock.Offset += off;
            run.First.Start();
            run.AssertProgress();
            Assert.Contains(nameof(Coterie.Cluster.Transport.HandshakeRefusal.ClockSkew), run.Cluster.Log.Tail(100_000), StringComparison.Ordinal);
            run.Cluster.AwaitServing(TimeSpan.FromSeconds(20));
            Assert.True(run.First.Node!.Time.IsConfirmed);
            Assert.Equal(run.Cluster.Nodes[1].Node!.Time.GetUtcNow(), run.First.Node.Time.GetUtcNow(), TimeSpan.FromSeconds(1));
            run.First.Crash(silent: false);
            run.First.Machine.Clock.Offset -= off;
            run.First.Start();
        }));

    private static Simulator.Kernel.Simulation Run(ulong seed, Action<Running> mixUp)
    {
        var run = new Running(seed);
        mixUp(run);
        run.End();
        return run.Cluster.Simulation;
    }

    /// <summary>Returns the first node's disk from another cluster with the same name, addresses, keyspace and table.</summary>
    private static MemoryDisk DiskOfAnotherCluster(ulong seed)
    {
        var other = new Running(seed);
        other.AssertProgress();
        other.Cluster.Nodes[0].Crash(silent: true);
        return other.Cluster.Nodes[0].Disk.Copy();
    }

    /// <summary>A cluster whose clients keep writing and reading.</summary>
    private sealed class Running
    {
        private readonly RegisterWorkload _workload;

        public Running(ulong seed)
        {
            Cluster = new SimulatedCluster(seed, new SimulatedClusterOptions());
            Cluster.Start(Limit);
            _workload = new RegisterWorkload(Cluster.Simulation, Cluster.CqlAddresses, new RegisterWorkloadOptions { Timestamps = TimestampSource.Leader });
            _workload.CreateTable(Replication.Three, "BLOCKING", Limit);
            _workload.Start();
            Cluster.Simulation.RunFor(TimeSpan.FromSeconds(3));
        }

        public SimulatedCluster Cluster { get; }

        public SimulatedNode First => Cluster.Nodes[0];

        /// <summary>Runs long enough for connections, elections and failure detection, and asserts that clients make progress.</summary>
        public void AssertProgress()
        {
            var before = _workload.Succeeded;
            Cluster.Simulation.RunFor(TimeSpan.FromSeconds(15));
            Assert.True(_workload.Succeeded > before + 100, $"{_workload.Succeeded - before} requests in 15 s");
        }

        public void End()
        {
            Cluster.AwaitServing(Limit);
            _workload.Stop(Limit);
            _workload.WriteAll(Limit);
            _workload.ReadBack(RegisterWorkloadOptions.Quorum, Limit);
            Assert.Null(_workload.Check(RegisterRule.Full));
            Assert.Null(Cluster.BrokenGroup);
            Assert.True(Cluster.Simulation.RunUntil(() => Cluster.Divergence(3) is null, Limit), Cluster.Divergence(3));
        }
    }
}
