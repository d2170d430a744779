using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Datacenters.RegionScripts;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>Tests relayed writes, compression, hint replay and repair between data centres. All times are virtual.</summary>
public sealed class LinkTests
{
    private static readonly SimulatedClusterOptions OneAndThree = SimulatedClusterOptions.Regions(1, 3);

    private static readonly SimulatedClusterOptions WithoutRepair = OneAndThree with
    {
        Configure = static options => options with { Repair = options.Repair with { Enabled = false } },
    };

    [Theory]
    [Quick]
    [InlineData(true, 0.5, 0.75)]
    [InlineData(false, 1.0, 1.3)]
    public void A_local_write_crosses_once_and_compressed(bool compresses, double least, double most)
    {
        var options = WithoutRepair with
        {
            Configure = node => WithoutRepair.Configure(node) with
            {
                Transport = node.Transport with { CompressesBetweenDatacenters = compresses },
            },
        };
        Script.Run(options, script =>
        {
            script.CreateTable();
            var before = script.Cluster.Simulation.Network.BytesBetweenSites;
            script.WriteLocally(Enumerable.Range(0, 200).SelectMany(static key => Inserts([key], RandomHex(key, 2_000))), batchSize: 1);
            script.Wait(0.5);

            Assert.InRange((script.Cluster.Simulation.Network.BytesBetweenSites - before) / (200 * 2_000.0), least, most);
            Assert.Null(script.Cluster.Divergence("s"));
            Assert.Equal(0, script.Cluster.Nodes[0].Node!.Counters.Hints.Stored.Value);
        });
    }

    [Fact]
    public void Bytes_are_counted_for_each_data_centre_and_rack() => Script.Run(WithoutRepair with { Racks = 2 }, static script =>
    {
        script.CreateTable();
        script.WriteLocally(Inserts(Enumerable.Range(0, 100), RandomHex(1, 100_000)), batchSize: 1);
        script.Wait(1);

        var sent = script.Cluster.Nodes[1].Node!.Messenger!.Counters.BytesSentByRack.ToList();
        Assert.Equal([("dc1", "rack1"), ("dc2", "rack1"), ("dc2", "rack2")], sent.Select(static one => (one.Datacenter, one.Rack)));
        Assert.True(sent[0].Bytes < 100_000 && sent[1].Bytes > 100_000 && sent[2].Bytes > 100_000, string.Join(", ", sent));
        Assert.Null(script.Cluster.Divergence("s"));
    });

    [Fact]
    public void A_relay_that_stops_answering_costs_only_hints() => Script.Run(WithoutRepair, static script =>
        Assert.Null(DivergenceAfterOneReplicaWasCutOff(script)));

    [Fact]
    public void A_relay_that_acknowledges_for_a_silent_replica_is_found() =>
        Script.Run(WithoutRepair with { Tampering = static _ => RelayMistakes.AcknowledgesForAll() }, static script =>
            Assert.Contains("replicas differ", DivergenceAfterOneReplicaWasCutOff(script), StringComparison.Ordinal));

    /// <summary>
    /// The test checks an absolute rate. Simulated nodes take no processor time, so a comparison with the rate over a link without
    /// delay would mean nothing. <c>bench/regions</c> measures that ratio.
    /// </summary>
    [Fact]
    public void Hints_reach_all_far_replicas_at_thousands_a_second() => Script.Run(WithoutRepair, static script =>
    {
        script.CreateTable();
        script.CutOff("dc2");
        script.WriteLocally(Inserts(Enumerable.Range(0, 5_000), "v"));
        script.Heal();
        Assert.InRange(script.SecondsToRise(() => script.Cluster.Nodes[0].Node!.Counters.Hints.Replayed.Value, 3 * 5_000), 0, 1);
    });

    [Fact]
    public void Repair_does_not_send_what_hints_are_delivering()
    {
        var slowHints = OneAndThree with
        {
            Configure = static options => options with { Hints = options.Hints with { BytesPerSecond = 50_000 } },
        };
        Script.Run(slowHints, static script =>
        {
            script.CreateTable();
            script.CutOff("dc2");
            script.WriteLocally(Inserts(Enumerable.Range(0, 4_000), "v"));
            script.Wait(60);
            var healed = script.Now;
            script.Heal();
            Assert.True(script.Cluster.AwaitHandedOff(Script.Limit));

            // A postponed comparison gives no receipt.
            var bounds = script.Cluster.Nodes[0].Node!.Staleness;
            Assert.NotEmpty(bounds);
            Assert.DoesNotContain(bounds, bound => bound.Age < script.Now - healed);

            // The far replicas may repair each other, which does not use the link.
            Assert.Equal(0, script.Cluster.Nodes[0].Node!.Counters.Repair.Total().RowsSent);
            var exchanges = script.Cluster.Nodes.Sum(static node => node.Node!.Counters.Repair.Exchanges);
            script.Await(() => script.Cluster.Nodes.Sum(static node => node.Node!.Counters.Repair.Exchanges) >= exchanges + 3);
        });
    }

    [Fact]
    public void Overwritten_rows_are_repaired_at_half_the_near_rate_or_more()
    {
        const int Rows = 30_000;
        var options = SimulatedClusterOptions.Regions(1, 1) with { HintWindow = TimeSpan.Zero };
        var (near, far) = (SecondsFor(TimeSpan.Zero), SecondsFor(options.Distance));
        Assert.True(far <= 2 * near, $"{far} s against {near} s");

        double SecondsFor(TimeSpan distance) => Script.Measure(options with { Distance = distance }, static script =>
        {
            script.CreateTable();
            script.WriteLocally(Inserts(Enumerable.Range(0, Rows), "old"), batchSize: 500);
            script.CutOff("dc2");
            script.WriteLocally(Inserts(Enumerable.Range(0, Rows / 10).Select(static key => 10 * key), "new"), batchSize: 500);
            script.Wait(10);
            script.Heal();
            var seconds = script.SecondsToRise(() => RowsRepaired(script), Rows / 10);
            script.Wait(2);
            Assert.Null(script.Cluster.Divergence("s"));
            return seconds;
        });
    }

    [Fact]
    public void Lanes_repair_deletions_and_rows_of_wide_partitions_in_both_directions() =>
        Script.Run(SimulatedClusterOptions.Regions(1, 1) with { HintWindow = TimeSpan.Zero }, static script =>
        {
            script.CreateTable();
            var rows = from key in Enumerable.Range(0, 40) from row in Enumerable.Range(0, 150) select (Key: key, Row: row);
            script.WriteLocally(rows.Select(static one => $"INSERT INTO s.t (k, c, v) VALUES ({one.Key}, {one.Row}, 'old')"));
            script.CutOff("dc2");
            script.WriteLocally(Enumerable.Range(0, 20).Select(static key => $"DELETE FROM s.t WHERE k = {2 * key}"));
            script.Wait(1);
            script.WriteLocally(Inserts(Enumerable.Range(0, 40), "new"), node: 1);
            script.Wait(10);
            script.Heal();
            script.Wait(30);

            Assert.Null(script.Cluster.Divergence("s"));
            Assert.Equal([(20 * 150) + 20], script.Longs("SELECT count(*) FROM s.t"));
        });

    private static long RowsRepaired(Script script) =>
        script.Cluster.Nodes.Sum(static node => node.Node!.Counters.Trees.RowsRepaired.Value);

    /// <summary>
    /// Writes while one far replica is cut off but not yet known to be down. For some tokens, that replica is the relay. Then heals
    /// the network, and describes how the replicas differ; null if they do not.
    /// </summary>
    private static string? DivergenceAfterOneReplicaWasCutOff(Script script)
    {
        script.CreateTable();
        script.CutOff(script.Cluster.Nodes[2]);
        var began = script.Now;
        script.WriteLocally(Inserts(Enumerable.Range(0, 30), "v"), batchSize: 1);
        Assert.InRange((script.Now - began).TotalSeconds, 0, 0.5);

        // Wait before healing, or the writes that the cut has held back would still be delivered.
        script.Wait(20);
        script.Heal();
        Assert.True(script.Cluster.AwaitHandedOff(Script.Limit));
        return script.Cluster.Divergence("s");
    }

    private static string RandomHex(int seed, int length) => new Random(seed).GetHexString(length);
}
