using Coterie.Host.Backups;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Tests.Backups.BackupScripts;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>Which tables a restore fills, and what clients can do to them meanwhile.</summary>
public sealed class RestoredTableTests
{
    private const string Marked = "WITH comment = 'being restored from the backup one'";

    private static readonly RestoreRequest FromOne = new($"{SimulatedBucket.Address}/one", []);

    [Theory]
    [InlineData("")]
    [InlineData("AND consistency = 'global'")]
    public void Collections_that_grew_past_the_limit_of_one_write_are_restored(string kind) => Run(new() { Nodes = 1 }, (script, _) =>
    {
        const int Elements = 70_000;
        script.Must(
            $"CREATE KEYSPACE big WITH replication = {new Replication(1)} {kind}",
            "CREATE TABLE big.t (k int PRIMARY KEY, s set<int>, l list<int>)");
        foreach (var values in Enumerable.Range(0, Elements).Chunk(Elements / 4).Select(static some => string.Join(',', some)))
        {
            script.Must($"UPDATE big.t SET s = s + {{{values}}}, l = l + [{values}] WHERE k = 1");
        }

        var before = Read();
        script.MustBackUp("one");
        script.MustRestore("one");

        Assert.Equal(before, Read());
        Assert.Single(script.Must(new CqlRequest($"SELECT JSON s FROM big.t WHERE l CONTAINS {Elements - 1} ALLOW FILTERING", 1)).Rows);

        List<string> Read() => [.. script.Must(new CqlRequest("SELECT s, l FROM big.t", 1)).Rows[0].Select(Convert.ToHexString!)];
    });

    [Fact]
    public void A_table_that_cannot_be_filled_is_locked_and_does_not_stop_the_others() => Run(new(), static (script, bucket) =>
    {
        BreakOff(script, bucket);

        Assert.Equal([7], script.Longs("SELECT k FROM s.z"));
        script.Must("ALTER TABLE s.t WITH gc_grace_seconds = 5", "ALTER TABLE s.t ADD x int", "ALTER TABLE s.t DROP x", "TRUNCATE s.t");
        script.RestartAll();
        Assert.Contains("cannot be used", script.AskOnce("INSERT INTO s.t (k) VALUES (99)", 0).Text, StringComparison.Ordinal);
        const string Batch = "BEGIN BATCH INSERT INTO s.z (k) VALUES (1); DELETE FROM s.t WHERE k = 1; APPLY BATCH";
        Assert.Contains("cannot be used", script.AskOnce(Batch, 0).Text, StringComparison.Ordinal);
        Assert.Contains("cannot be used", script.AskOnce("SELECT k FROM s.t", 0).Text, StringComparison.Ordinal);
        script.Must("ALTER TABLE s.t WITH comment = ''", "INSERT INTO s.t (k) VALUES (99)");
    });

    [Fact]
    public void A_backup_that_was_taken_during_a_restore_restores_without_the_unfinished_table() => Run(new(), static (script, bucket) =>
    {
        BreakOff(script, bucket);
        script.MustBackUp("two");
        script.Must("DROP KEYSPACE s");

        var restored = script.MustRestore("two");

        Assert.Equal([7], script.Longs("SELECT k FROM s.z"));
        const string Note = "^s.t was still being restored when the backup two was taken: it is left out. .* from the backup one";
        Assert.Matches(Note, Assert.Single(restored.Notes!));
    });

    [Fact]
    public void Many_damaged_tables_in_a_row_do_not_stop_the_last() => Run(new() { Nodes = 1 }, static (script, bucket) =>
    {
        foreach (var table in "abcd")
        {
            script.Must($"CREATE TABLE s.{table} (k bigint PRIMARY KEY)", $"INSERT INTO s.{table} (k) VALUES (1)");
        }

        BreakOff(script, bucket);

        Assert.Equal([7], script.Longs("SELECT k FROM s.z"));
    });

    [Fact]
    public void A_comment_neither_blocks_a_restore_nor_keeps_a_backup() => Run(new(), static (script, _) =>
    {
        script.MustBackUp("one");
        script.Must($"CREATE TABLE s.mine (k int PRIMARY KEY) {Marked}", $"ALTER TABLE s.t {Marked}", "INSERT INTO s.t (k) VALUES (99)");
        script.MustRestore("one");
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce($"ALTER TABLE s.t {Marked}", 0).Outcome);

        script.MustBackUp("two", keep: 1);
        script.Wait(10);
        Assert.Equal(["two"], script.CompleteBackups());
    });

    /// <summary>At format level 10, a restore gave its table a derived id, and kept the marker in the comment.</summary>
    [Fact]
    public void A_table_that_was_marked_below_level_11_stays_writable_and_is_resumed() =>
        Run(new() { Program = new(10) }, static (script, _) =>
    {
        script.Must(
            $"CREATE KEYSPACE g WITH replication = {Replication.Three} AND consistency = 'global'",
            "CREATE TABLE g.t (k bigint PRIMARY KEY, l list<int>)",
            "INSERT INTO g.t (k, l) VALUES (1, [3, 1, 2])");
        script.MustBackUp("one");
        var source = script.Cluster.Newest.Table("g", "t")!;
        var id = RestoreMark.IdOf(Guid.Empty, $"one {source.Id} {source.StorageId.Value} g.t");
        script.Must("DROP TABLE g.t", $"CREATE TABLE g.t (k bigint PRIMARY KEY, l list<int>) {Marked} AND id = {id}");
        script.Cluster.Nodes.ToList().ForEach(static node => node.Program = FormatLevel.Newest);
        script.RestartAll();

        script.Must("INSERT INTO g.t (k) VALUES (2)");
        Assert.Null(script.Cluster.Nodes[0].Restore(FromOne with { Tables = ["g"] }).Failure);

        Assert.Null(RestoreMark.Of(script.Cluster.Newest.Table("g", "t")!));
        Assert.Equal([1], script.Longs("SELECT k FROM g.t WHERE k = 1 AND l CONTAINS 3 ALLOW FILTERING"));
        Assert.Equal(3, script.Must(new CqlRequest("SELECT l FROM g.t WHERE k = 1", 1)).Rows[0][0]![3]);
    });

    [Fact]
    public void A_restore_says_that_rows_expire() => Run(new(), static (script, _) =>
    {
        script.Must("ALTER TABLE s.t WITH default_time_to_live = 60");
        script.MustBackUp("one");

        Assert.Contains("s.t has a TTL, and its rows expire at their original times", script.MustRestore("one").Notes!);
    });

    [Fact]
    public void A_restore_names_the_tables_whose_rows_have_expired_or_soon_will() => Run(new() { Nodes = 1 }, static (script, _) =>
    {
        foreach (var (table, seconds) in new[] { ("gone", 20), ("soon", 3_600), ("later", 200_000) })
        {
            script.Must($"CREATE TABLE s.{table} (k int PRIMARY KEY)", $"INSERT INTO s.{table} (k) VALUES (1) USING TTL {seconds}");
        }

        script.MustBackUp("one");
        script.Wait(30);

        Assert.Equal(
            ["some rows of s.gone have expired, and are not restored", "some rows of s.soon expire within a day, at their original times"],
            script.MustRestore("one").Notes!);
    });

    [Theory]
    [InlineData("KEYSPACE s", "s")]
    [InlineData("TABLE s.t", "s.t")]
    public void A_restore_names_the_command_that_brings_permissions_back(string resource, string name) =>
        Run(new() { Nodes = 1, NeedsLogin = true }, (script, _) =>
        {
            var node = script.Cluster.Nodes[0];
            MakeClientSuperuser(script);
            script.Must("CREATE ROLE reader", $"GRANT SELECT ON {resource} TO reader");
            script.MustBackUp("one");
            script.Must($"DROP {resource}");

            var note = Assert.Single(node.Restore(FromOne).Notes!);
            Assert.EndsWith(
                $"coterie restore --from {FromOne.From} --roles --without-tables --table {name}", note, StringComparison.Ordinal);
            Assert.Empty(script.Cluster.Newest.Roles["reader"].Grants);

            Assert.Null(node.Restore(FromOne with { Tables = [name], Roles = true, WithoutTables = true }).Failure);
            Assert.Single(script.Cluster.Newest.Roles["reader"].Grants);
        });

    [Fact]
    public void A_permission_that_is_granted_on_an_unfinished_table_is_kept() =>
        Run(new() { Nodes = 1, NeedsLogin = true }, static (script, bucket) =>
        {
            MakeClientSuperuser(script);
            var damaged = BreakOff(script, bucket);
            script.Must("CREATE ROLE reader", "GRANT SELECT ON TABLE s.t TO reader");
            FlipLastBit(bucket, damaged);

            Assert.Null(script.Cluster.Nodes[0].Restore(FromOne with { Tables = ["s.t"] }).Failure);

            Assert.Single(script.Cluster.Newest.Roles["reader"].Grants);
        });

    private static void MakeClientSuperuser(Script script)
    {
        var node = script.Cluster.Nodes[0];
        var promotion = new AlterRole("client", new RoleSettings(null, IsSuperuser: true, null, script.Now), IfExists: false);
        script.Cluster.Simulation.Run(
            node.Machine.Process!, () => node.Node!.MetadataChanger!.ChangeAsync(promotion, default), Script.Limit);
    }

    private static void FlipLastBit(SimulatedBucket bucket, List<string> keys) => keys.ForEach(key => bucket.Objects[key].Content[^1] ^= 1);

    /// <summary>Runs a restore of <c>s.t</c> and <c>s.z</c> that fails, because all files of <c>s.t</c> are damaged.</summary>
    /// <returns>The keys of the damaged files.</returns>
    private static List<string> BreakOff(Script script, SimulatedBucket bucket)
    {
        script.Wait(5);
        script.MustBackUp("before");
        var files = bucket.KeysBelow(".files/");
        script.Must("CREATE TABLE s.z (k bigint PRIMARY KEY)", "INSERT INTO s.z (k) VALUES (7)");
        script.MustBackUp("one");
        FlipLastBit(bucket, files);
        script.Must("DROP KEYSPACE s");
        Assert.Contains("s.t", script.Cluster.Nodes[0].Restore(FromOne).Failure, StringComparison.Ordinal);
        return files;
    }
}
