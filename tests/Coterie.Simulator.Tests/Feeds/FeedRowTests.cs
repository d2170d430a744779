using System.Net;
using Coterie.Clients.Feeds;
using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Metadata.Ring;
using Coterie.Repair;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Feeds;

/// <summary>
/// Tests that a feed and its table have the same writes. The cases with a planted mistake show that the tests can detect a difference.
/// </summary>
public sealed class FeedRowTests
{
    private const string Table = "CREATE TABLE k.t (p bigint PRIMARY KEY) WITH feed = {'shards': 1}";
    private const string ShortGrace = $"{Table} AND gc_grace_seconds = 0";
    private const string Records = "SELECT p FROM k.t_feed";
    private const string Rows = "SELECT p FROM k.t";

    private static readonly string Keyspace = $"CREATE KEYSPACE k WITH replication = {Replication.Three}";
    private static readonly SimulatedClusterOptions WithoutHints = new() { HintWindow = TimeSpan.Zero, Configure = Hurried.Repair };
    private static readonly SimulatedClusterOptions Unrepaired = WithoutHints with
    {
        Configure = static options => Hurried.Repair(options) with { Repair = options.Repair with { Enabled = false } },
    };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_that_one_replica_had_is_on_a_majority_once_it_has_its_record(bool isMistaken) =>
        Script.Run(isMistaken ? Unrepaired with { FeedCoordinators = RecordsBeforeRows.Plant } : Unrepaired, script =>
        {
            script.Must(Keyspace, Table);
            WriteOnFirstNodeOnly(script, awaySeconds: 1);
            Assert.Equal([1], script.Longs(Records, node: 1));

            script.Cluster.Nodes[0].Crash(silent: false);
            Assert.Equal(isMistaken ? [] : [1], script.Longs(Rows, node: 1));
        });

    [Fact]
    public void A_node_can_leave_before_any_range_has_moved() => Script.Run(new(), static script =>
    {
        script.Must(Keyspace, Table);
        var joining = script.Cluster.Join();
        script.Await(() => joining.Node?.Metadata.Nodes.ContainsKey(joining.Node.Id) == true);
        Assert.True(script.Cluster.Leave(joining));

        script.Await(() => script.Cluster.Nodes[0].Node!.Metadata.Nodes.Count == 3);
        Assert.Equal(0, script.Cluster.Newest.Ring.Epoch.Value);
    });

    [Theory]
    [InlineData(10, false)]
    [InlineData(11, true)]
    public void From_level_11_a_projection_starts_while_a_replica_is_down(ushort level, bool starts) =>
        Script.Run(new() { Program = new(level) }, script =>
        {
            script.Must(Keyspace, Table, Insert(1, Quorum).Statement);
            script.Cluster.Nodes[2].Crash(silent: false);
            var process = new SimulatedMachine(script.Cluster.Simulation, "reader", 101, new IPAddress([10, 0, 1, 2]), new()).Start();
            List<long> loaded = [];
            process.Post(async () =>
            {
                var reader = new FeedReader<Row>(new DotNetClients(script.Cluster, ClientKind.DotNet).Of(process), "t", "k");
                await reader.ReadThenFollowAsync(LoadAsync).GetAsyncEnumerator().MoveNextAsync();
            });
            script.Wait(10);
            Assert.Equal(starts ? [1] : [], loaded);

            async Task LoadAsync(IAsyncEnumerable<Row> rows, CancellationToken stop)
            {
                await foreach (var row in rows.WithCancellation(stop))
                {
                    loaded.Add(row.P);
                }
            }
        });

    [Fact]
    public void A_write_that_is_too_old_to_be_sent_again_gets_its_record_after_repair() => Script.Run(Unrepaired, static script =>
    {
        script.Must(Keyspace, ShortGrace);
        WriteOnFirstNodeOnly(script, awaySeconds: 70);
        script.Must(Insert(2, Quorum));
        script.Wait(2);
        Assert.Equal([2], script.Longs(Records));

        foreach (var node in script.Cluster.Nodes)
        {
            var run = new RepairRun(keyspace: null, table: null, dryRun: false);
            node.Machine.Process!.Post(() => node.Node!.Repair!.Begin(run));
            script.Await(() => run.IsDone);
        }

        script.Wait(3);
        Assert.Equal([2, 1], script.Longs(Records));
        script.Cluster.Nodes[0].Crash(silent: false);
        Assert.Equal([1, 2], script.Longs(Rows, node: 1).Order());
    });

    /// <summary>The outbox has room for about 40 keys.</summary>
    [Fact]
    public void Writes_that_are_too_old_do_not_fill_the_outbox_against_later_ones() => Script.Run(
        WithoutHints with { Configure = static options => Hurried.Repair(options) with { FeedOutboxBytes = 8 * 1024 } },
        static script =>
        {
            var nodes = script.Cluster.Nodes;
            script.Must(Keyspace, ShortGrace);
            nodes[1].Crash(silent: false);
            nodes[2].Crash(silent: false);
            script.Wait(10);
            Enumerable.Range(1, 200).ToList().ForEach(key => script.Must(Insert(key, One)));
            script.Wait(70);
            nodes[1].Start();
            script.Wait(60);

            Enumerable.Range(201, 10).ToList().ForEach(key => script.Must(Insert(key, Quorum)));
            script.Wait(2);
            Assert.Equal(Enumerable.Range(201, 10).Select(static key => (long)key), script.Longs(Records).Order());
            Assert.InRange(nodes[0].Node!.FeedBacklogs.Single().Age, TimeSpan.FromSeconds(130), TimeSpan.MaxValue);

            nodes[2].Start();
            script.Await(() => nodes.All(static node => node.IsServing && node.Node!.FeedBacklogs.Single().Writes == 0));
            Assert.Equal(Enumerable.Range(1, 210).Select(static key => (long)key), script.Longs(Records).Order());
        });

    /// <summary>After the restart, no replica knows that it has applied the write.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_that_is_sent_again_does_not_bring_back_a_row_whose_tombstone_is_swept(bool isMistaken)
    {
        var watch = new Watch();
        var options = WithoutHints with
        {
            FeedCoordinators = (node, own) => watch.Wrap(node, isMistaken ? ResendsAsNew.Plant(node, own) : own),
        };
        Script.Run(options, script =>
        {
            watch.IsStalled = true;
            script.Must(Keyspace, ShortGrace, Insert(1, All).Statement, "ALTER TABLE k.t WITH feed = {}", "DELETE FROM k.t WHERE p = 1");
            script.Wait(120);
            watch.IsStalled = false;
            script.RestartAll();
            script.Wait(20);
            Assert.Equal([1], script.Longs(Records));
            Assert.Equal(isMistaken ? [1] : [], script.Longs(Rows, All));
        });
    }

    [Fact]
    public void A_write_that_its_replicas_have_applied_is_not_sent_again()
    {
        var watch = new Watch();
        Script.Run(new() { FeedCoordinators = watch.Wrap, SyncLatencyMax = TimeSpan.FromMilliseconds(1) }, script =>
        {
            script.Must(Keyspace, Table);
            script.Must([.. Enumerable.Range(0, 50).Select(static key => Insert(key, Quorum).Statement)]);
            script.Wait(1);
            Assert.Equal((50, 0), (script.Longs(Records).Count, watch.Resent));
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_row_that_came_from_an_outgoing_replica_gets_its_record(bool isMistaken) => WriteInLastStep(
        isMistaken,
        nodes: 3,
        move: static script => script.Must($"ALTER KEYSPACE k WITH replication = {new Replication(2)}"),
        finish: static script => script.Await(() => !script.Cluster.Newest.Ring.IsMoving));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_row_from_a_leaving_node_that_restarts_at_the_end_gets_its_record(bool isMistaken) => WriteInLastStep(
        isMistaken,
        nodes: 4,
        move: static script => script.Cluster.Leave(script.Cluster.Nodes[0]),
        finish: static script =>
        {
            var leaving = script.Cluster.Nodes[0];
            script.Await(() => !leaving.Node!.Metadata.Ring.Departing.IsEmpty);
            leaving.Crash(silent: false);
            leaving.Start();
            script.Await(() => !script.Cluster.Nodes.Contains(leaving));
        });

    /// <summary>
    /// Runs a move in which, after the last comparisons, a failed write reaches only the first node. A read copies the write's rows
    /// to other replicas, but not their pending rows. The first node then gives up the ranges of some of those rows.
    /// </summary>
    private static void WriteInLastStep(bool isMistaken, int nodes, Action<Script> move, Action<Script> finish)
    {
        var (watch, losesWrites) = (new Watch(), false);
        var options = WithoutHints with
        {
            Nodes = nodes,
            FeedCoordinators = watch.Wrap,
            Engine = engine => isMistaken ? new PendingWritesDropped(engine) : engine,
            Tampering = _ => new FrameTampering((verb, header, body) =>
                (header, losesWrites && verb is Verb.Mutate or Verb.MutateStamped && header.Kind == PeerFrameKind.Request ? [] : body)),
        };
        Script.Run(options, script =>
        {
            script.Must(Keyspace, Table);
            move(script);
            script.Await(() => script.Cluster.Nodes.All(HasComparedForTheLastTime));
            (watch.IsStalled, losesWrites) = (true, true);
            var inserts = string.Join("; ", Enumerable.Range(0, 20).Select(static key => Insert(key, One).Statement));
            Assert.NotEqual(CqlOutcome.Ok, script.AskOnce($"BEGIN UNLOGGED BATCH {inserts} APPLY BATCH", node: 0).Outcome);

            // The answer comes at the first failure, while the other writes may still be in transit.
            script.Wait(0.1);
            losesWrites = false;
            var rows = script.Longs(Rows, All).Count;

            finish(script);
            watch.IsStalled = false;
            script.Wait(15);
            Assert.Equal(rows, script.Longs(Rows, All).Count);
            Assert.Equal(isMistaken, script.Longs(Records).Count < rows);
        });
    }

    private static bool HasComparedForTheLastTime(SimulatedNode node)
    {
        var hasCompared = false;
        node.Machine.Process!.Inspect(() =>
            hasCompared = node.Node!.Metadata.Ring.Change?.Step == RingStep.Joint && node.Node.Ranges!.Receiving().Unready == 0);
        return hasCompared;
    }

    /// <summary>Writes the key 1 while the first node is cut off, and then lets that node return.</summary>
    private static void WriteOnFirstNodeOnly(Script script, int awaySeconds)
    {
        script.CutOff(script.Cluster.Nodes[0]);
        script.Wait(10);
        script.Must(Insert(1, One));
        script.Wait(awaySeconds);
        script.Cluster.Simulation.Network.HealAll();
        script.Wait(10);
    }

    private static CqlRequest Insert(int key, ushort level) => new($"INSERT INTO k.t (p) VALUES ({key})", level);

    private sealed record Row(long P);

    /// <summary>Counts the writes that sequencers send again, and can make their reads fail.</summary>
    private sealed class Watch
    {
        public bool IsStalled { get; set; }

        public int Resent { get; private set; }

        public Coordinators Wrap(SimulatedNode node, Coordinators own) => new Watched(this, node, own).All;

        private sealed class Watched(Watch watch, SimulatedNode node, Coordinators inner) : WrappedCoordinators(node, inner)
        {
            public override ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => watch.IsStalled
                ? new(new ReadOutcome(new(RequestResult.Timeout, 2, 0, 0, DataPresent: false), [], Exhausted: false, null))
                : base.ReadAsync(request);

            public override ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
            {
                watch.Resent += request.Table.PartOf is null ? 1 : 0;
                return base.WriteAsync(request);
            }
        }
    }
}
