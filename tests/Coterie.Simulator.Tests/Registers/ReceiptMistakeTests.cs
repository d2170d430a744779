using Coterie.Cluster.Transport;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Scenarios;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>The dangers of docs/decisions/0057-staleness.md. Each gives a false receipt only with its planted mistake.</summary>
public sealed class ReceiptMistakeTests
{
    private const double Interval = 10;

    /// <summary>The first, third and fifth node are the replicas.</summary>
    private static readonly SimulatedClusterOptions Five = new()
    {
        Nodes = 5,
        Datacenters = 2,
        HintWindow = TimeSpan.Zero,
        Configure = static node => node with { Repair = node.Repair with { Interval = TimeSpan.FromSeconds(Interval) } },
    };

    private Func<SimulatedNode, Verb, bool> _isDropped = static (_, _) => false;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_emptied_peer_passes_on_nothing(bool isPlanted) => Run(isPlanted, static _ => ReceiptMistakes.MarksAreNotNeeded, script =>
    {
        var (lost, emptied) = (script.Cluster.Nodes[0], script.Cluster.Nodes[4]);
        script.CutOff(ReaderOf(script));
        script.Must("UPDATE k.t SET v = 'new' WHERE k = 0");
        lost.Kill();
        emptied.LoseStore();
        script.Cluster.Simulation.Network.HealAll();
        emptied.Start();
    });

    /// <summary>All replicas accept the proposal of a node that is no replica. None learns the outcome, or can finish it.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_conditional_write_is_acknowledged_before_any_replica_has_its_rows(bool isPlanted) =>
        Run(isPlanted, static _ => ReceiptMistakes.MarksAreNotNeeded, script =>
        {
            _isDropped = static (_, verb) => verb == Verb.PartitionCommitAccepted;
            var answer = script.AskOnce("UPDATE k.t SET v = 'new' WHERE k = 0 IF EXISTS", node: 1);
            Assert.True(answer.Rows is [[[1], ..]], answer.Text);
            _isDropped = static (_, verb) => verb is Verb.PartitionCommitAccepted or Verb.PartitionPrepare;
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_idle_table_is_written_again(bool isPlanted) => Run(isPlanted, static _ => ReceiptMistakes.MarksNeverChange(), script =>
    {
        _isDropped = (to, verb) => verb == Verb.TreeBegin || (to == ReaderOf(script) && verb is Verb.Mutate or Verb.MutateStamped);
        script.Must("UPDATE k.t SET v = 'new' WHERE k = 0");
    });

    /// <summary>The peers still have the table's earlier rows, unchanged, and the reader knows of no others.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_misses_a_truncation(bool isPlanted) => Run(isPlanted, ReceiptMistakes.EpochsAreNotCompared, script =>
    {
        script.CutOff(ReaderOf(script));
        script.Must("TRUNCATE k.t", "UPDATE k.t SET v = 'new' WHERE k = 0");
        _isDropped = static (_, verb) => verb is Verb.MetadataAccept or Verb.MetadataCommit or Verb.MetadataPull;
        script.Cluster.Simulation.Network.HealAll();
    });

    /// <summary>The replicas are far apart, so that an exchange lasts seconds.</summary>
    [Fact]
    public void A_receipt_from_the_end_of_an_exchange_is_found() =>
        MissingAllWrites(ReceiptMistakes.DatedAtTheEnd).MustBeFound(MissingAllWrites(static _ => null), 5, "a bound is wrong");

    [Fact]
    public void The_bounds_hold_under_faults_if_writes_spread_only_by_repair() =>
        (MissingAllWrites(static _ => null) with { Faults = new() }).MustHold(20, StalenessWatch.Checked, "read answered within the bound");

    private static RegisterRun MissingAllWrites(Func<SimulatedNode, FrameChange?> mistake) => new()
    {
        HasHints = false,
        Faults = FaultOptions.None,
        Span = TimeSpan.FromSeconds(60),
        ReadRepair = "NONE",
        Rule = RegisterRule.Recency,
        Workload = new()
        {
            WriteConsistency = RegisterWorkloadOptions.One,
            ReadConsistency = RegisterWorkloadOptions.All,
            MaxStaleness = TimeSpan.FromSeconds(30),
            Keys = 40,
            ThinkTime = TimeSpan.FromMilliseconds(400),
        },
        Cluster = new()
        {
            Datacenters = 3,
            Distance = TimeSpan.FromMilliseconds(100),
            Configure = Hurried.Repair,
            Tampering = to => FrameTampering.Dropping(static verb => verb is Verb.Mutate or Verb.MutateStamped, mistake(to)),
        },
    };

    private static SimulatedNode ReaderOf(Script script) => script.Cluster.Nodes[2];

    /// <param name="write">Has the value "new" acknowledged, and keeps it from the reader.</param>
    private void Run(bool isPlanted, Func<SimulatedNode, FrameChange> mistake, Action<Script> write) => Script.Run(
        Five with { Tampering = to => FrameTampering.Dropping(verb => _isDropped(to, verb), isPlanted ? mistake(to) : null) },
        script =>
        {
            script.Must(
                "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
                "CREATE TABLE k.t (k int PRIMARY KEY, v text)",
                "INSERT INTO k.t (k, v) VALUES (0, 'old')");
            script.Wait(8 * Interval);
            write(script);
            var written = script.Now;
            script.Wait(6 * Interval);

            Assert.Equal("0=old", ScenarioViews.Rows(ReaderOf(script)));
            Assert.Equal(isPlanted, ReaderOf(script).Node!.Staleness.Any(bound => bound.Age < (script.Now - written) / 2));
            _isDropped = static (_, _) => false;
        });
}
