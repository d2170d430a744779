using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Lab;

/// <summary><c>coterie bench</c> with the workloads that know what they have written.</summary>
/// <remarks>It runs for a time, not for a number of writes. On a machine that is too busy to do enough in that time, a test runs it again for twice as long.</remarks>
public sealed class CheckedBenchTests(SharedCluster shared)
{
    private const int SecondsMax = 64;

    [Theory]
    [InlineData("carts", true)]
    [InlineData("events", false)]
    public async Task Bench_looks_for_all_that_it_has_written(string workload, bool leaderBased)
    {
        string[] keyspace = leaderBased ? ["--leader-based"] : [];
        var operations = 0L;
        for (var seconds = 2; operations < 20; seconds *= 2)
        {
            Assert.True(seconds <= SecondsMax, $"{operations} operations");
            var bench = await CoterieCommand.RunAsync(
                ["bench", "--workload", workload, "--contact", shared.Cluster.Cql(1).ToString(), "--connections", "3", "--in-flight", "8", "--warmup", "0.5", "--seconds", $"{seconds}", "--json", .. keyspace]);

            Assert.True(bench.ExitCode == 0, bench.ToString());
            var report = JsonNode.Parse(bench.Output)!;
            Assert.Equal((workload, leaderBased ? "leader-based" : "leaderless"), ((string)report["workload"]!, (string)report["keyspace"]!));
            Assert.Equal((0, 0, 0, 0), ((long)report["lost"]!, (long)report["returned"]!, (long)report["unread"]!, (long)report["failed_found"]!));
            operations = (long)report["operations"]!;
        }
    }

    [Fact]
    public async Task What_somebody_takes_away_meanwhile_is_lost_and_bench_fails()
    {
        await using var client = await shared.Cluster.ConnectAsync();
        for (var seconds = 4; ; seconds *= 2)
        {
            Assert.True(seconds <= SecondsMax, "the table was not truncated while bench wrote");
            var before = await TablesAsync();
            await using var bench = CoterieProcess.Start("bench", "--workload", "carts", "--contact", shared.Cluster.Cql(1).ToString(), "--rate", "50", "--warmup", "0", "--seconds", $"{seconds}");
            await bench.LineAsync(" at QUORUM on ");
            try
            {
                var table = (await TablesAsync()).Except(before).SingleOrDefault();

                // More than can be on their way: what meets the TRUNCATE is written again after it.
                await Until.TrueAsync("much is there", async () => !IsWriting(bench) || (await client.AskAsync($"SELECT * FROM coterie_bench.{table}")).Rows.Count > 20);
                await client.AskAsync($"TRUNCATE coterie_bench.{table}");
            }
            catch (CqlErrorException) when (!IsWriting(bench))
            {
                // It has ended, and dropped its table.
            }

            if (IsWriting(bench))
            {
                await bench.LineAsync("coterie: LOST: ");
                Assert.Equal(1, await bench.ExitAsync());
                return;
            }

            await bench.ExitAsync();
        }

        static bool IsWriting(CoterieProcess bench) => !bench.Lines.Any(static line => line.Contains("verifying ", StringComparison.Ordinal));

        async Task<List<string>> TablesAsync() =>
            [.. (await client.AskAsync("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'coterie_bench'")).Rows.Select(row => Client.Text(row[0]))];
    }

    [Theory]
    [InlineData("--workload", "carts")]
    [InlineData("--leader-based")]
    public async Task The_limit_has_nothing_to_look_for(params string[] options)
    {
        var refused = await CoterieCommand.RunAsync(["bench", "--limit", .. options]);
        Assert.Equal(64, refused.ExitCode);
        Assert.Contains("--limit works only with the write, read and mixed workloads", refused.Error, StringComparison.Ordinal);
    }
}
