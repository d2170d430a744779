using Coterie.Clients;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Paxos;

public sealed class LargeWriteTests
{
    private const int Bytes = 4_000_000;

    /// <summary>The proposal, the row and its pending row; and in the feed, the head's proposal, the head and the record.</summary>
    private const int Copies = 6;

    [Theory]
    [InlineData(1, 250)]
    [InlineData(6, 25)]
    public void Large_conditional_writes_to_slow_disks_are_applied_without_further_rounds(int writes, int millisecondsPerMegabyte) =>
        Script.Run(new(), script =>
        {
            script.Must(
                $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
                "CREATE TABLE k.t (p int PRIMARY KEY, v blob) WITH feed = {'shards': 1}");
            foreach (var node in script.Cluster.Nodes)
            {
                node.SlowDisk.DelayPerMegabyte = TimeSpan.FromMilliseconds(millisecondsPerMegabyte);
            }

            var (value, once) = (new byte[Bytes], new RequestOptions { SafeToRepeat = false });
            var applied = script.WithClient(db => Task.WhenAll(Enumerable.Range(0, writes).Select(async key =>
                (await db.ExecuteAsync($"INSERT INTO k.t (p, v) VALUES ({key}, {value}) IF NOT EXISTS", once)).Applied)));
            script.Wait(30);

            Assert.DoesNotContain(false, applied);
            Assert.Equal([writes], script.Longs("SELECT newest FROM k.t_feed_shards"));
            Assert.All(script.Cluster.Nodes, node => Assert.InRange(node.Node!.WriterCounts.SyncedBytes / Bytes / writes, 1, Copies));
        });


    [Fact]
    public void A_write_succeeds_although_every_sync_takes_longer_than_the_fast_round_may() => Script.Run(new(), script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.t (p int PRIMARY KEY)");
        foreach (var node in script.Cluster.Nodes)
        {
            node.SlowDisk.SyncDelay = TimeSpan.FromMilliseconds(300);
        }

        script.Must("INSERT INTO k.t (p) VALUES (1) IF NOT EXISTS");
    });
}
