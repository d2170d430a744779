using Coterie.Model.Schema;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Deletes;

[Quick]
public sealed class SweepOptionTests
{
    private const string Expiring = "(k uuid PRIMARY KEY) WITH default_time_to_live = 60";
    private const string Early = "sweep_expired = 'early'";

    [Fact]
    public void Only_a_new_table_with_a_default_TTL_and_no_grace_period_of_its_own_sweeps_early_unasked() => Script.Run(new(), script =>
    {
        script.Must($"CREATE KEYSPACE s WITH replication = {Replication.Three}");
        Assert.Equal(ExpirySweep.Early, After(script, "CREATE", "a", Expiring));
        Assert.Equal(ExpirySweep.Early, After(script, "ALTER", "a", "WITH gc_grace_seconds = 100"));
        Assert.Equal(ExpirySweep.AfterGrace, After(script, "ALTER", "a", "WITH sweep_expired = 'after_grace'"));
        Assert.Equal(ExpirySweep.Unset, After(script, "CREATE", "b", $"{Expiring} AND gc_grace_seconds = 864000"));
        Assert.Equal(ExpirySweep.Unset, After(script, "CREATE", "c", "(k int PRIMARY KEY)"));
        Assert.Equal(ExpirySweep.Unset, After(script, "ALTER", "c", "WITH default_time_to_live = 60"));
        AssertRefused(script, $"ALTER TABLE s.a WITH {Early}", "would lose their grace period");
        AssertRefused(script, $"ALTER TABLE s.c WITH {Early}", "would lose their grace period");
        script.Must("ALTER TABLE s.c WITH gc_grace_seconds = 0");
        Assert.Equal(ExpirySweep.Early, After(script, "ALTER", "c", $"WITH {Early} AND gc_grace_seconds = 864000"));
        Assert.Equal(ExpirySweep.Unset, After(script, "CREATE", "d", $"{Expiring} AND conflicts = 'add_wins'"));
        AssertRefused(script, $"ALTER TABLE s.d WITH {Early}", "may be retried");
        AssertRefused(script, $"CREATE TABLE s.e (k int PRIMARY KEY, n counter) WITH {Early}", "never expire");
    });

    [Theory]
    [InlineData("")]
    [InlineData("AND consistency = 'global'")]
    public void A_table_with_max_ttl_refuses_every_cell_that_could_live_longer(string kind) => Script.Run(new(), script =>
    {
        const string Columns = "(k int PRIMARY KEY, v int, l list<int>)";
        const string Limit = "from 1 to the table's max_ttl of 60";
        script.Must($"CREATE KEYSPACE s WITH replication = {Replication.Three} {kind}");
        Assert.Equal(ExpirySweep.Early, After(script, "CREATE", "t", $"{Columns} WITH max_ttl = 60"));
        Assert.Equal(60, script.Cluster.Nodes[0].LastMetadata.Table("s", "t")!.Options.DefaultTimeToLiveSeconds);
        script.Must("INSERT INTO s.t (k) VALUES (1) USING TTL 60", "DELETE FROM s.t WHERE k = 1");
        script.Must("ALTER TABLE s.t WITH default_time_to_live = 9");
        string[] refused =
        [
            "INSERT INTO s.t (k) VALUES (1) USING TTL 61",
            "INSERT INTO s.t (k) VALUES (1) USING TTL 0",
            "INSERT INTO s.t JSON '{\"k\": 1}' USING TTL 0",
            "INSERT INTO s.t (k) VALUES (1) IF NOT EXISTS USING TTL 61",
            "UPDATE s.t USING TTL 0 SET l = l + [1] WHERE k = 1",
            "BEGIN BATCH INSERT INTO s.t (k) VALUES (1); INSERT INTO s.t (k) VALUES (2) USING TTL 61; APPLY BATCH",
            "ALTER TABLE s.t WITH default_time_to_live = 0",
            "ALTER TABLE s.t WITH default_time_to_live = 61",
            $"CREATE TABLE s.u {Columns} WITH max_ttl = 60 AND default_time_to_live = 0",
        ];
        Assert.All(refused, statement => AssertRefused(script, statement, Limit));
        Assert.Empty(script.Must(new CqlRequest("SELECT k FROM s.t", RegisterWorkloadOptions.Quorum)).Rows);
    });

    [Fact]
    public void Only_a_new_table_whose_rows_can_be_overwritten_and_expire_gets_max_ttl() => Script.Run(new(), script =>
    {
        script.Must($"CREATE KEYSPACE s WITH replication = {Replication.Three}", $"CREATE TABLE s.a {Expiring}");
        AssertRefused(script, "ALTER TABLE s.a WITH max_ttl = 60", "Cannot alter the option 'max_ttl'");
        AssertRefused(script, $"CREATE TABLE s.b {Expiring} AND max_ttl = 0", "max_ttl");
        AssertRefused(script, $"CREATE TABLE s.b {Expiring} AND max_ttl = 60 AND conflicts = 'add_wins'", "could outlive its deletion");
        AssertRefused(script, "CREATE TABLE s.b (k int PRIMARY KEY, n counter) WITH max_ttl = 60", "Cannot set max_ttl");
    });

    private static ExpirySweep After(Script script, string verb, string table, string rest)
    {
        script.Must($"{verb} TABLE s.{table} {rest}");
        return script.Cluster.Nodes[0].LastMetadata.Table("s", table)!.Options.SweepExpired;
    }

    private static void AssertRefused(Script script, string statement, string reason) =>
        Assert.Contains(reason, script.AskOnce(statement, node: 0).Text, StringComparison.Ordinal);
}
