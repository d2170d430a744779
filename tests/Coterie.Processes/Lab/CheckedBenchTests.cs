using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Lab;

/// <summary><c>coterie bench</c> with the workloads that verify their writes.</summary>
/// <remarks>The command runs for a fixed time, not a fixed number of writes. If a busy machine does too little in that time, the test retries with twice the
/// duration.</remarks>
public sealed class CheckedBenchTests(SharedCluster shared)
{
    private const int SecondsMax = 64;

    [Theory]
    [InlineData("carts", true)]
    [InlineData("events", false)]
    public async Task Bench_verifies_all_its_writes(string workload, bool leaderBased)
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
    public async Task Bench_reports_lost_writes_and_fails_if_the_table_is_truncated()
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

                // Wait for more rows than writes can be in flight, so that some are lost: a write that races with the TRUNCATE is retried and survives.
                await Until.TrueAsync("much is there", async () => !IsWriting(bench) || (await client.AskAsync($"SELECT * FROM coterie_bench.{table}")).Rows.Count > 20);
                await client.AskAsync($"TRUNCATE coterie_bench.{table}");
            }
            catch (CqlErrorException) when (!IsWriting(bench))
            {
                // The benchmark has ended and dropped its table.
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
    public async Task The_limit_option_is_refused_with_a_verifying_workload_or_a_leader_based_keyspace(params string[] options)
    {
        var refused = await CoterieCommand.RunAsync(["bench", "--limit", .. options]);
        Assert.Equal(64, refused.ExitCode);
        Assert.Contains("--limit works only with the write, read and mixed workloads", refused.Error, StringComparison.Ordinal);
    }
}
