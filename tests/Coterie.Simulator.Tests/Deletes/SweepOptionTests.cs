using Coterie.Model.Formats;
using Coterie.Model.Schema;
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

    [Fact]
    public void Below_its_format_level_the_option_is_never_set() => Script.Run(new() { Program = new FormatLevel(9) }, script =>
    {
        script.Must($"CREATE KEYSPACE s WITH replication = {Replication.Three}");
        Assert.Equal(ExpirySweep.Unset, After(script, "CREATE", "a", Expiring));
        AssertRefused(script, $"ALTER TABLE s.a WITH {Early}", "needs format level 10");
        AssertRefused(script, $"CREATE TABLE s.b {Expiring} AND {Early}", "needs format level 10");
    });

    private static ExpirySweep After(Script script, string verb, string table, string rest)
    {
        script.Must($"{verb} TABLE s.{table} {rest}");
        return script.Cluster.Nodes[0].LastMetadata.Table("s", table)!.Options.SweepExpired;
    }

    private static void AssertRefused(Script script, string statement, string reason) =>
        Assert.Contains(reason, script.AskOnce(statement, node: 0).Text, StringComparison.Ordinal);
}
