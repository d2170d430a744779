using Coterie.Clients;
using Coterie.Model.Time;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>Clients whose clocks are wrong.</summary>
public sealed class ClientClockTests
{
    private const double Day = 86_400;

    private static readonly SimulatedClusterOptions Limited = new()
    {
        Nodes = 3,
        Configure = static node => node with { AllowsAnyTimestamp = false },
    };

    [Fact]
    [Quick]
    public void A_timestamp_that_decides_must_be_near_the_time_of_the_node() => Run(static script =>
    {
        (string Table, double Ahead, string? Refusal)[] cases =
        [
            ("k.t", 8, null), ("k.t", 12, "ten seconds ahead"), ("k.t", -290, null), ("k.t", -310, "five minutes behind"),
            ("k.t", -360 * Day, "five minutes behind"), ("k.t", -370 * Day, null),
            ("k.s", Day, null), ("k.a", Day, null), ("g.t", Day, null),
        ];
        foreach (var (table, ahead, refusal) in cases)
        {
            var insert = $"INSERT INTO {table} (k, c) VALUES (1, {(table == "k.a" ? "uuid()" : "1")})";
            Expect(refusal, script.Ask(new CqlRequest(insert, Quorum, At(script, ahead))));
            Expect(refusal, script.Ask(new CqlRequest($"BEGIN BATCH {insert}; APPLY BATCH", Quorum, At(script, ahead))));
        }

        foreach (var (ahead, refusal) in new[] { (2 * Day, null), (-Day, null), (4 * Day, "three days ahead"), (1e12, "three days ahead") })
        {
            var given = $"USING TIMESTAMP {At(script, ahead)}";
            var batch = $"BEGIN BATCH {given} DELETE FROM k.t WHERE k = 2 APPLY BATCH";
            Expect(refusal, script.Ask(new CqlRequest($"DELETE FROM k.s {given} WHERE k = 2", Quorum)));
            Expect(refusal, script.Ask(new CqlRequest(batch, Quorum, At(script, Day))));
        }

        Expect(null, script.Ask(new CqlRequest("SELECT k FROM k.t", Quorum, At(script, Day))));
    });

    [Fact]
    public void The_client_may_choose_an_earlier_timestamp() => Run(static script =>
    {
        var earlier = At(script, -Day);
        script.WithClient(async client =>
        {
            await client.ExecuteAsync($"INSERT INTO k.t (k, c, v) VALUES (1, 1, 1)", new RequestOptions { Timestamp = earlier });
            return 0;
        });

        Assert.Equal([earlier], script.Longs("SELECT writetime(v) FROM k.t"));
    });

    [Theory]
    [InlineData(-20)]
    [InlineData(-0.4)]
    [InlineData(5)]
    public void A_plain_write_follows_the_same_clients_conditional_one(double ahead) => Run(script =>
    {
        script.Must(new CqlRequest("INSERT INTO k.t (k, c, v) VALUES (1, 1, 1) IF NOT EXISTS", Quorum, At(script, ahead)));
        script.Must(new CqlRequest("UPDATE k.t SET v = 2 WHERE k = 1 AND c = 1", Quorum, At(script, ahead)));

        Assert.Equal([2], script.Longs("SELECT v FROM k.t"));
    });

    [Theory]
    [InlineData(-Day)]
    [InlineData(-20)]
    [InlineData(Day)]
    public void A_wrong_clock_hides_neither_a_conditional_write_nor_the_next_one(double ahead) => Run(script =>
    {
        script.Must("INSERT INTO k.t (k, c, v) VALUES (1, 1, 1)");
        script.Must(new CqlRequest("UPDATE k.t SET v = 2 WHERE k = 1 AND c = 1 IF v = 1", Quorum, At(script, ahead)));
        Assert.Equal([2], script.Longs("SELECT v FROM k.t"));

        script.Wait(1);
        script.Must(new CqlRequest("UPDATE k.t SET v = 3 WHERE k = 1 AND c = 1", Quorum, At(script, 0)));
        Assert.Equal([3], script.Longs("SELECT v FROM k.t"));
    });

    [Theory]
    [InlineData("UPDATE k.t SET v = 2 WHERE k = 1 AND c = 1", 2L, 2L)]
    [InlineData("DELETE FROM k.t WHERE k = 1 AND c > 0", 2L)]
    public void A_slow_clock_does_not_hide_what_a_conditional_batch_writes_unread(string statement, params long[] expected) => Run(script =>
    {
        script.Must("INSERT INTO k.t (k, c, v) VALUES (1, 0, 1)");
        script.Wait(10);
        script.Must("INSERT INTO k.t (k, c, v) VALUES (1, 1, 1)");
        var batch = $"BEGIN BATCH UPDATE k.t SET v = 2 WHERE k = 1 AND c = 0 IF v = 1; {statement}; APPLY BATCH";
        script.Must(new CqlRequest(batch, Quorum, At(script, -5)));

        Assert.Equal(expected, script.Longs("SELECT v FROM k.t"));
    });

    private static long At(Script script, double ahead) => script.Time.Microseconds() + (long)(ahead * 1e6);

    private static void Expect(string? refusal, CqlAnswer answer)
    {
        Assert.True((answer.Outcome == CqlOutcome.Ok) == (refusal is null), answer.Text);
        Assert.Matches(refusal is null ? "" : $"{refusal}.* the node's time.*Cql:AllowAnyTimestamp", answer.Text ?? "");
    }

    private static void Run(Action<Script> steps) => Script.Run(Limited, script =>
    {
        const string Replication = "replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";
        const string Columns = "(k int, c int, v bigint, PRIMARY KEY (k, c))";
        script.Must(
            $"CREATE KEYSPACE k WITH {Replication}", $"CREATE KEYSPACE g WITH {Replication} AND consistency = 'global'",
            $"CREATE TABLE k.t {Columns}", $"CREATE TABLE g.t {Columns}", $"CREATE TABLE k.s {Columns} WITH timestamps = 'server'",
            "CREATE TABLE k.a (k int, c uuid, PRIMARY KEY (k, c)) WITH conflicts = 'add_wins'");
        script.Wait(5);
        steps(script);
    });
}
