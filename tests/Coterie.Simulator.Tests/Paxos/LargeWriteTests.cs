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

    [Theory]
    [InlineData(false, 300)]
    [InlineData(true, 150)]
    public void Clients_that_write_more_than_the_disks_take_slow_down_only_themselves(bool isConditional, int millisecondsPerMegabyte) =>
        Script.Run(new(), script =>
        {
            const int Writers = 12;
            script.Must(
                $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
                "CREATE TABLE k.large (p int PRIMARY KEY, v blob)",
                "CREATE TABLE k.small (p int PRIMARY KEY)");
            foreach (var node in script.Cluster.Nodes)
            {
                node.SlowDisk.DelayPerMegabyte = TimeSpan.FromMilliseconds(millisecondsPerMegabyte);
            }

            var (value, once) = (new byte[Bytes / 3], new RequestOptions { SafeToRepeat = false });
            var (next, large, end) = (0, 0, script.Now.AddSeconds(10));
            var failures = script.WithClient(async db =>
            {
                // The first large write shows each node the speed of its disk.
                await Large();
                return await Task.WhenAll([RepeatAsync(Small), .. Enumerable.Range(0, Writers).Select(_ => RepeatAsync(Large))]);

                Task Small() => db.ExecuteAsync($"INSERT INTO k.small (p) VALUES ({next++})", once);

                async Task Large()
                {
                    await (isConditional
                        ? db.ExecuteAsync($"INSERT INTO k.large (p, v) VALUES ({next++}, {value}) IF NOT EXISTS", once)
                        : db.ExecuteAsync($"INSERT INTO k.large (p, v) VALUES ({next++}, {value})", once));
                    large++;
                }
            });

            Assert.Empty(failures[0]);
            Assert.InRange(large, Writers, int.MaxValue);

            async Task<List<string>> RepeatAsync(Func<Task> write)
            {
                var errors = new List<string>();
                while (script.Now < end)
                {
                    try
                    {
                        await write();
                    }
                    catch (CoterieException e)
                    {
                        errors.Add(e.Message);
                    }

                    await Task.Delay(TimeSpan.FromMilliseconds(200), script.Time);
                }

                return errors;
            }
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
