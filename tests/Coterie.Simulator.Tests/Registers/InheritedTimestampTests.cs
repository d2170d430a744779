using Coterie.Model.Time;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>A conditional write gets a timestamp above its row's, which may be far in the future. Writes to other rows must not inherit it.</summary>
[Quick]
public sealed class InheritedTimestampTests
{
    private const long Nanoseconds = 1_800_000_000_000_000_000;

    [Theory]
    [InlineData("client")]
    [InlineData("server")]
    public void Other_rows_and_tables_keep_the_time_of_the_clock(string timestamps) => Run(timestamps, static script =>
    {
        script.Must("CREATE TABLE k.other (p int PRIMARY KEY, v bigint) WITH timestamps = 'server'", "CREATE TABLE k.counts (p int PRIMARY KEY, n counter)");
        Inherit(script, Nanoseconds);
        script.RestartAll();

        script.Must(
            "INSERT INTO k.other (p, v) VALUES (1, 1)",
            "INSERT INTO k.t (p, c, v) VALUES (1, 2, 1) IF NOT EXISTS",
            "INSERT INTO k.t (p, c, v) VALUES (1, 3, 1)",
            "BEGIN BATCH UPDATE k.t SET v = null WHERE p = 1 AND c = 9 IF v = null; INSERT INTO k.t (p, c, v) VALUES (1, 4, 1); APPLY BATCH",
            "UPDATE k.counts SET n = n + 1 WHERE p = 1",
            "DELETE FROM k.counts WHERE p = 1");

        List<long> times = [.. script.Longs("SELECT writetime(v) FROM k.other"), .. script.Longs("SELECT writetime(v) FROM k.t WHERE p = 1 AND c > 1")];
        Assert.Equal(4, times.Count(time => time < script.Now.AddMinutes(1).Microseconds()));
        script.Wait(1);
        script.Must("DELETE FROM k.t WHERE p = 1 AND c > 1");
        Assert.Equal([2], script.Longs("SELECT v FROM k.t"));
        Assert.Empty(script.Longs("SELECT n FROM k.counts"));
    });

    [Theory]
    [InlineData("WHERE p = 1 AND c = 1")]
    [InlineData("WHERE p = 1 AND c < 5")]
    [InlineData("WHERE p = 1")]
    public void With_server_timestamps_the_row_itself_stays_writable_and_deletable(string deleted) => Run("server", script =>
    {
        Inherit(script, Nanoseconds);
        script.RestartAll();

        script.Must("UPDATE k.t SET v = 0 WHERE p = 1 AND c = 1");
        Assert.Equal([0], script.Longs("SELECT v FROM k.t"));
        script.Must($"DELETE FROM k.t {deleted}");
        Assert.Empty(script.Longs("SELECT v FROM k.t"));
        script.Must("BEGIN BATCH UPDATE k.t SET v = 4 WHERE p = 1 AND c = 1; UPDATE k.t SET v = 4 WHERE p = 2 AND c = 1; APPLY BATCH");
        Assert.Equal([4, 4], script.Longs("SELECT v FROM k.t"));
    });

    [Theory]
    [InlineData("UPDATE k.t SET v = 3 WHERE p IN (1, 2) AND c = 1")]
    [InlineData("BEGIN BATCH UPDATE k.t SET v = 3 WHERE p = 1 AND c = 1; UPDATE k.t SET v = 3 WHERE p = 2 AND c = 1; APPLY BATCH")]
    public void The_other_partitions_of_a_request_keep_the_time_of_the_clock(string write) => Run("server", script =>
    {
        Inherit(script, Nanoseconds);
        script.Must(write);

        Assert.Equal([3, 3], script.Longs("SELECT v FROM k.t"));
        Assert.InRange(script.Longs("SELECT writetime(v) FROM k.t WHERE p = 2")[0], 0, script.Now.AddMinutes(1).Microseconds());
    });

    [Fact]
    public void A_write_beats_an_earlier_one_with_the_same_timestamp() => Run("server", static script =>
    {
        Inherit(script, Nanoseconds);
        script.RestartAll();
        script.Must("CREATE TABLE k.other (p int PRIMARY KEY, v bigint) WITH timestamps = 'server'", "INSERT INTO k.other (p, v) VALUES (1, 0)");

        // After the clocks have stepped back, timestamps rise by one, so the next is known.
        foreach (var node in script.Cluster.Nodes)
        {
            node.Machine.Clock.Offset -= TimeSpan.FromSeconds(5);
        }

        script.Wait(2);
        script.Must("INSERT INTO k.other (p, v) VALUES (1, 1)");
        var next = script.Longs("SELECT writetime(v) FROM k.other", node: 1)[0] + 1;
        script.Must(new CqlRequest($"UPDATE k.t USING TIMESTAMP {next} SET v = 9 WHERE p = 2 AND c = 1", RegisterWorkloadOptions.Quorum), node: 1);

        script.Must("UPDATE k.t SET v = 0 WHERE p = 2 AND c = 1");

        Assert.Equal([0], script.Longs("SELECT v FROM k.t WHERE p = 2"));
    });

    [Fact]
    public void A_timestamp_that_is_seconds_ahead_does_not_hide_a_delete_of_another_row() => Run("client", static script =>
    {
        Inherit(script, script.Now.AddSeconds(50).Microseconds());
        script.Must("INSERT INTO k.t (p, c, v) VALUES (1, 2, 7) IF NOT EXISTS");
        script.Wait(1);
        script.Must("DELETE FROM k.t WHERE p = 1 AND c = 2");

        Assert.Equal([2], script.Longs("SELECT v FROM k.t"));
    });

    [Fact]
    public void A_conditional_write_beats_an_earlier_one_in_a_row_that_it_does_not_read() => Run("client", static script =>
    {
        Inherit(script, Nanoseconds);
        script.Must("BEGIN BATCH INSERT INTO k.t (p, c, v) VALUES (1, 2, 5) IF NOT EXISTS; UPDATE k.t SET v = 0 WHERE p = 1 AND c = 1; APPLY BATCH");
        Assert.Equal([0, 5], script.Longs("SELECT v FROM k.t"));
    });

    [Theory]
    [InlineData("client", "INSERT INTO k.t (p, c, v) VALUES (1, 1, 3) IF NOT EXISTS")]
    [InlineData("server", "UPDATE k.t SET v = 3 WHERE p = 1 AND c = 1")]
    public void A_write_that_cannot_be_later_than_the_largest_timestamp_fails(string timestamps, string write) => Run(timestamps, script =>
    {
        Inherit(script, long.MaxValue - 2);
        script.Must("DELETE FROM k.t WHERE p = 1 AND c = 1 IF EXISTS");

        Assert.Contains("largest timestamp", script.Ask(new CqlRequest(write, RegisterWorkloadOptions.Quorum)).Text, StringComparison.Ordinal);
        script.Must("INSERT INTO k.t (p, c, v) VALUES (1, 2, 7) IF NOT EXISTS");
        Assert.Equal([7], script.Longs("SELECT v FROM k.t"));
    });

    private static void Run(string timestamps, Action<Script> steps) => Script.Run(new() { Nodes = 4 }, script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", $"CREATE TABLE k.t (p int, c int, v bigint, PRIMARY KEY (p, c)) WITH timestamps = '{timestamps}'");
        steps(script);
    });

    private static void Inherit(Script script, long timestamp) =>
        script.Must($"INSERT INTO k.t (p, c, v) VALUES (1, 1, 1) USING TIMESTAMP {timestamp}", "UPDATE k.t SET v = 2 WHERE p = 1 AND c = 1 IF v = 1");
}
