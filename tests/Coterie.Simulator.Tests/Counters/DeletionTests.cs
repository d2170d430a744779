using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Counters;

/// <summary>A deleted counter starts again from zero, whichever replica counts next.</summary>
public sealed class DeletionTests
{
    private const ushort All = 5;
    private const ushort LocalOne = 10;
    private const string ByRegion = "'NetworkTopologyStrategy'";
    private const string Row = "k = 0 AND r = 0";

    private static readonly SimulatedClusterOptions WithoutHints = new()
    {
        Configure = static node => node with { Hints = node.Hints with { Window = TimeSpan.Zero } },
    };

    [Theory]
    [InlineData(3, $"DELETE FROM k.n WHERE {Row}")]
    [InlineData(3, $"DELETE n FROM k.n WHERE {Row}")]
    [InlineData(3, "DELETE FROM k.n WHERE k = 0 AND r < 5")]
    [InlineData(3, "DELETE FROM k.n WHERE k = 0")]
    [InlineData(2, $"DELETE FROM k.n WHERE {Row}")]
    [InlineData(2, $"DELETE FROM k.n WHERE {Row}", true)]
    public void A_replica_that_missed_it_does_not_bring_its_sum_back(int nodes, string delete, bool isSimple = false) => Run(
        WithoutHints with { Nodes = nodes },
        isSimple ? $"'SimpleStrategy', 'replication_factor': {nodes}" : $"{ByRegion}, 'dc1': {nodes}",
        script =>
        {
            var last = script.Cluster.Nodes[^1];
            script.Must(new CqlRequest(Add(100), LocalOne), nodes - 1);
            last.Kill();
            script.Wait(20);
            script.Must(new CqlRequest(delete, LocalOne));
            last.Start();
            script.Must(new CqlRequest(Add(1), LocalOne), nodes - 1);

            Assert.Equal([1], Value(script));
        });

    [Fact]
    public void An_increment_in_another_region_follows_the_deletion() => Run(
        new() { Nodes = 4, Datacenters = 2 },
        $"{ByRegion}, 'dc1': 2, 'dc2': 2",
        static script =>
        {
            var west = script.Cluster.Nodes.Where(static node => node.Datacenter == "dc2").ToList();
            west.ForEach(static node => node.SlowDisk.SyncDelay = TimeSpan.FromMilliseconds(40));
            script.Must(new CqlRequest(Add(100), LocalOne), 1);
            script.Must(new CqlRequest($"DELETE FROM k.n WHERE {Row}", LocalOne), 0);
            script.Must(new CqlRequest(Add(1), LocalOne), 1);
            Assert.Equal([1], Value(script));

            west.ForEach(script.CutOff);
            Assert.Equal(CqlOutcome.Ok, script.AskOnce($"DELETE FROM k.n WHERE {Row}", 0, LocalOne).Outcome);
            script.Wait(20);
            Assert.Equal(CqlOutcome.Ok, script.AskOnce($"DELETE FROM k.n WHERE {Row}", 0, LocalOne).Outcome);
        });

    [Fact]
    public void A_deletion_among_increments_is_not_undone() => Run(static script =>
    {
        for (var round = 0; round < 20; round++)
        {
            script.Must(new CqlRequest(Add(1_000), LocalOne), 1);
            for (var i = 0; i < 30; i++)
            {
                script.Send(Add(1), 1);
                script.Wait(0.0005);
                if (i == 15)
                {
                    script.Send($"DELETE FROM k.n WHERE {Row}", 0);
                }
            }

            script.Wait(round % 2 == 0 ? 0.5 : 3);
            Assert.InRange(Value(script).Sum(), 0, 30);
        }
    });

    [Theory]
    [InlineData("delete, 5", 5)]
    [InlineData("5, delete", null)]
    [InlineData("3, delete, 5", 5)]
    [InlineData("3, delete, 5, partition, 2, 4", 6)]
    [InlineData("3, column, 5", 5)]
    [InlineData("3, range", null)]
    [InlineData("3, other, 5", 108)]
    [InlineData("3, other", 103)]
    [InlineData("other, 3", 103)]
    public void The_statements_of_a_batch_apply_in_order(string steps, int? expected) => Run(script =>
    {
        var statements = steps.Split(", ").Select(static step => step switch
        {
            "delete" => $"DELETE FROM k.n WHERE {Row}",
            "column" => $"DELETE n FROM k.n WHERE {Row}",
            "range" => "DELETE FROM k.n WHERE k = 0 AND r < 5",
            "partition" => "DELETE FROM k.n WHERE k = 0",
            "other" => "DELETE FROM k.n WHERE k = 0 AND r = 1",
            _ => $"UPDATE k.n SET n = n + {step} WHERE {Row}",
        });
        script.Must(Add(100), $"BEGIN COUNTER BATCH {string.Join("; ", statements)}; APPLY BATCH");

        Assert.Equal(expected is { } value ? [value] : [], Value(script));
    });

    private static string Add(int amount) => $"UPDATE k.n SET n = n + {amount} WHERE {Row}";

    private static List<long> Value(Script script) => script.Longs($"SELECT n FROM k.n WHERE {Row}", All);

    private static void Run(Action<Script> steps) => Run(new(), $"{ByRegion}, 'dc1': 3", steps);

    private static void Run(SimulatedClusterOptions options, string replication, Action<Script> steps) => Script.Run(options, script =>
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {{'class': {replication}}}",
            "CREATE TABLE k.n (k int, r int, n counter, PRIMARY KEY (k, r))");
        script.Wait(2);
        steps(script);
    });
}
