using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Storage;
using static Coterie.Simulator.Tests.KeptState.EventScript;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.KeptState;

/// <summary>
/// The scripted cells of the <see cref="StateTable"/>. Each script creates one kind of state, lets an event happen, and checks that the
/// state still does its job.
/// </summary>
public sealed class StateScriptTests
{
    /// <summary>A timestamp in the year 9999.</summary>
    private const long FarAhead = 253_370_764_800_000_000;

    /// <summary>Enough keys that every node has some of them.</summary>
    private static readonly long[] Keys = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11];

    /// <summary>The grace period is raised after the sweep. A replica can then not refuse the late writes by their age.</summary>
    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.Floors, MemberType = typeof(StateTable))]
    public void A_late_write_does_not_bring_back_a_row_whose_tombstone_is_swept(ClusterEvent happening, bool isWhileDropped)
    {
        var events = new EventScript(happening, isWhileDropped) { Options = new() { Configure = Hurried.Repair } };
        events.Run(script =>
        {
            var late = new List<byte[]>();
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY) WITH gc_grace_seconds = 0");
            if (happening == ClusterEvent.AcceptedOldDisk)
            {
                events.Happen(afterCopy: WriteAndSweep);
            }
            else
            {
                WriteAndSweep();
                events.Happen();
            }

            foreach (var (node, write) in script.Cluster.Nodes.SelectMany(node => late.Select(write => (node, write))))
            {
                script.Cluster.Simulation.Run(
                    node.Machine.Process!,
                    () => node.Node!.Messenger!.AskAsync(node.Node.Id, Verb.Mutate, write, Script.Limit, CancellationToken.None),
                    Script.Limit);
            }

            Assert.Empty(script.Longs("SELECT p FROM k.t", All));

            void WriteAndSweep()
            {
                events.Passes = (verb, body) =>
                {
                    late.AddRange(verb == Verb.Mutate ? [body] : []);
                    return true;
                };
                ForEachKey(script, static key => $"INSERT INTO k.t (p) VALUES ({key})");
                events.Passes = static (_, _) => true;
                Assert.NotEmpty(late);
                ForEachKey(script, static key => $"DELETE FROM k.t WHERE p = {key}");
                script.Wait(60);
                script.Await(() => script.Cluster.Nodes.All(HasNoRows));
                script.Must("ALTER TABLE k.t WITH gc_grace_seconds = 864000");
            }
        });
    }

    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.Ceilings, MemberType = typeof(StateTable))]
    public void A_later_write_wins_over_timestamps_that_are_far_ahead(ClusterEvent happening, bool isWhileDropped)
    {
        var events = new EventScript(happening, isWhileDropped);
        events.Run(script =>
        {
            // A conditional write inherits its timestamp from a client's, and it then counts as assigned by a node.
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint) WITH timestamps = 'server'");
            ForEachKey(script, static key => $"UPDATE k.t USING TIMESTAMP {FarAhead} SET v = 0 WHERE p = {key}");
            ForEachKey(script, static key => $"UPDATE k.t SET v = 1 WHERE p = {key} IF v = 0");
            Assert.Equal(Keys.Length, script.Longs("SELECT v FROM k.t", All).Sum());
            events.Happen();

            // A restore raises them on a majority only.
            var table = script.Cluster.Newest.Table("k", "t")!.StorageId;
            var knowing = script.Cluster.Nodes.Count(node => node.Node!.Stamps.GreatestOf(table).Microseconds >= FarAhead);
            Assert.InRange(knowing, happening == ClusterEvent.Restore ? 2 : 3, 3);
            ForEachKey(script, static key => $"UPDATE k.t SET v = 2 WHERE p = {key}", Quorum);
            Assert.Equal(2 * Keys.Length, script.Longs("SELECT v FROM k.t").Sum());
        });
    }

    /// <summary>The writes are acknowledged, but their commits get lost. So only their coordinator has them as rows.</summary>
    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.PaxosState, MemberType = typeof(StateTable))]
    public void A_conditional_write_that_replicas_have_only_accepted_is_not_lost(ClusterEvent happening, bool isWhileDropped)
    {
        var events = new EventScript(happening, isWhileDropped);
        events.Run(script =>
        {
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint)");
            script.Wait(1);
            events.Passes = static (verb, _) => verb is not (Verb.PartitionCommit or Verb.PartitionCommitAccepted);
            ForEachKey(script, static key => $"INSERT INTO k.t (p, v) VALUES ({key}, 1) IF NOT EXISTS", One, Subject);
            Assert.True(HasNoRows(script.Cluster.Nodes[Survivor]));
            events.Passes = static (_, _) => true;
            events.Happen(afterCopy: () => ForEachKey(script, static key => $"UPDATE k.t SET v = 5 WHERE p = {key} IF v = 1"));

            ForEachKey(script, static key => $"UPDATE k.t SET v = 2 WHERE p = {key} IF v = 1");
            Assert.Equal(2 * Keys.Length, script.Longs("SELECT v FROM k.t").Sum());
        });
    }

    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.MetadataVotes, MemberType = typeof(StateTable))]
    public void All_members_vote_afterwards_and_agree_on_the_schema(ClusterEvent happening, bool isWhileDropped)
    {
        var events = new EventScript(happening, isWhileDropped);
        events.Run(script =>
        {
            script.Must("CREATE TABLE k.earlier (p bigint PRIMARY KEY)");
            events.Happen(afterCopy: () => script.Must("CREATE TABLE k.undone (p bigint PRIMARY KEY)"));

            var nodes = script.Cluster.Nodes;
            script.Await(() => script.Cluster.Newest.Voters.ToHashSet().SetEquals(nodes.Select(static node => node.Peer)));
            nodes[Survivor].Crash(silent: false);
            script.Must(new CqlRequest("CREATE TABLE k.later (p bigint PRIMARY KEY)", Quorum), node: 1);
            nodes[Survivor].Start();
            script.Await(() => nodes[Survivor].IsServing);
            Assert.True(script.Cluster.AwaitPaxos(Script.Limit));
            Assert.All(nodes, static node => Assert.Equal(["earlier", "later"], node.Node!.Metadata.Keyspaces["k"].Tables.Keys.Order()));
        });
    }

    /// <summary>One node that lost its votes would learn the entries again from the others, so all lose power.</summary>
    [Fact]
    public void A_change_of_the_schema_survives_a_power_cut_on_all_nodes() => new EventScript(ClusterEvent.LostTail).Run(static script =>
    {
        var nodes = script.Cluster.Nodes.ToList();
        for (var tables = 1; tables <= 3; tables++)
        {
            script.Must($"CREATE TABLE k.t{tables} (p bigint PRIMARY KEY)");
            nodes.ForEach(static node => node.Crash(silent: true));
            nodes.ForEach(static node => node.Start());
            script.Cluster.AwaitServing(Script.Limit);
            Assert.All(nodes, node => Assert.Equal(tables, node.Node!.Metadata.Keyspaces["k"].Tables.Count));
        }
    });

    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.CounterSums, MemberType = typeof(StateTable))]
    public void Every_increment_counts_once(ClusterEvent happening, bool isWhileDropped)
    {
        var events = new EventScript(happening, isWhileDropped);
        events.Run(script =>
        {
            var expected = 0L;
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY, n counter)");
            script.Wait(1);
            CountOnEveryNode();
            var copied = expected;
            events.Happen(afterCopy: CountOnEveryNode);
            expected = events.GoesBack ? copied : expected;
            CountOnEveryNode();
            Assert.Equal(Keys.Select(_ => expected), script.Longs("SELECT n FROM k.t"));

            void CountOnEveryNode()
            {
                for (var node = 0; node < script.Cluster.Nodes.Count; node++, expected++)
                {
                    foreach (var key in Keys)
                    {
                        Assert.Equal(CqlOutcome.Ok, script.AskOnce($"UPDATE k.t SET n = n + 1 WHERE p = {key}", node, All).Outcome);
                    }
                }
            }
        });
    }

    /// <summary>No replica takes a write from another node until the event is over, so hints are the only copies.</summary>
    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.Hints, MemberType = typeof(StateTable))]
    public void A_write_at_ANY_reaches_its_replica(ClusterEvent happening, bool isWhileDropped)
    {
        var events = new EventScript(happening, isWhileDropped);
        var holder = happening == ClusterEvent.AcceptedOldDisk ? Subject : Survivor;
        events.Run(script =>
        {
            script.Must("CREATE TABLE single.t (p bigint PRIMARY KEY)");
            events.Passes = IsNoWrite;
            ForEachKey(script, static key => $"INSERT INTO single.t (p) VALUES ({key})", Any, holder);
            Assert.NotEmpty(script.Cluster.Nodes[holder].Node!.HintsWaiting);
            events.Happen();

            ExpectAllKeys(script, events);
        });
    }

    /// <summary>Without hints, the batch stays in the batch log until the event is over.</summary>
    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.Batches, MemberType = typeof(StateTable))]
    public void A_logged_batch_is_applied_in_full(ClusterEvent happening, bool isWhileDropped)
    {
        var events = new EventScript(happening, isWhileDropped) { Options = new() { HintWindow = TimeSpan.Zero } };
        var coordinator = happening == ClusterEvent.Takeover ? Survivor : Subject;
        events.Run(script =>
        {
            script.Must("CREATE TABLE single.t (p bigint PRIMARY KEY)");
            script.Wait(1);
            events.Passes = IsNoWrite;
            var inserts = string.Join("; ", Keys.Select(static key => $"INSERT INTO single.t (p) VALUES ({key})"));
            Assert.Equal(CqlOutcome.Unknown, script.AskOnce($"BEGIN BATCH {inserts} APPLY BATCH", coordinator, One).Outcome);
            Assert.Equal(2, script.Cluster.Nodes.Sum(static node => node.Node!.BatchesHeld));
            events.Happen();

            ExpectAllKeys(script, events);
        });
    }

    /// <summary>The sequencers' reads fail until the event is over, so that the rows stay pending.</summary>
    [Theory]
    [MemberData(nameof(StateTable.ScriptedFor), State.PendingFeedRows, MemberType = typeof(StateTable))]
    public void A_write_gets_its_record_unless_the_feed_begins_again(ClusterEvent happening, bool isWhileDropped)
    {
        var isStalled = false;
        var events = new EventScript(happening, isWhileDropped)
        {
            Options = new() { FeedCoordinators = (node, own) => new StalledReads(() => isStalled, node, own).All },
        };
        events.Run(script =>
        {
            var written = new List<long>();
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY) WITH feed = {'shards': 1}");
            isStalled = true;
            Write(from: 0);
            events.Happen(afterCopy: () => Write(from: 100));
            isStalled = false;
            script.Wait(5);
            script.Await(() => script.Cluster.Nodes.All(static node => node.Node!.FeedBacklogs.Single().Writes == 0));

            var cursor = events.GoesBack ? $" AND feed_seq > {script.Longs("SELECT newest FROM k.t_feed_shards").Single()}" : "";
            if (events.GoesBack)
            {
                Assert.Equal(Keys, script.Longs("SELECT p FROM k.t").Order());
                written.Clear();
            }

            Write(from: 200);
            script.Wait(3);
            Assert.Equal(written, script.Longs($"SELECT p FROM k.t_feed WHERE feed_shard = 0{cursor}").Distinct().Order());

            void Write(long from)
            {
                ForEachKey(script, key => $"INSERT INTO k.t (p) VALUES ({from + key})");
                written.AddRange(Keys.Select(key => from + key));
            }
        });
    }

    private static void ForEachKey(Script script, Func<long, string> statement, ushort level = All, int node = Survivor) =>
        Array.ForEach(Keys, key => script.Must(new CqlRequest(statement(key), level), node));

    private static bool IsNoWrite(Verb verb, byte[] body) => verb is not (Verb.Mutate or Verb.MutateStamped or Verb.Replay);

    private static void ExpectAllKeys(Script script, EventScript events)
    {
        events.Passes = static (_, _) => true;
        Assert.True(script.Cluster.AwaitHandedOff(Script.Limit));
        Assert.Equal(Keys, script.Longs("SELECT p FROM single.t", One).Order());
    }

    private static bool HasNoRows(SimulatedNode node)
    {
        using var rows = node.Engine!.Scan(StorageArea.Data, [], [0xFF], reverse: false);
        return !rows.MoveNext();
    }

    private sealed class StalledReads(Func<bool> isStalled, SimulatedNode node, Coordinators inner) : WrappedCoordinators(node, inner)
    {
        public override ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => isStalled()
            ? new(new ReadOutcome(new(RequestResult.Timeout, 2, 0, 0, DataPresent: false), [], Exhausted: false, null))
            : base.ReadAsync(request);
    }
}
