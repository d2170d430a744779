using System.Globalization;
using System.Net;
using Coterie.Cli.Migrate;
using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Progress;
using Coterie.Cli.Migrate.Rows;
using Coterie.Cli.Migrate.Schema;
using Coterie.Clients.Cql;
using Coterie.Protocol;
using Coterie.Testing;
using Coterie.Tools.Copy;

namespace Coterie.Cli.Tests.Migrate;

/// <summary>Migrates between two Coterie clusters. Coterie answers as Cassandra does, so it can stand in as the source.</summary>
public sealed class MigrationTests : IDisposable
{
    private const string Keyspace = "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}";
    private const string Row = "WHERE p = 1 AND c = 1";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-migrate-");
    private readonly StringWriter _output = new();
    private HiddenTimeToLive? _hiddenTimeToLive;

    public void Dispose()
    {
        _directory.Delete(recursive: true);
        _output.Dispose();
    }

    [Fact]
    public async Task Factors_that_are_capped_or_that_nobody_chose_are_provisional_in_the_target()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source,
            Keyspace,
            "CREATE KEYSPACE capped WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
            "CREATE KEYSPACE unchosen WITH replication = {'class': 'SimpleStrategy'}");

        Assert.True(await MigrateAsync(source, target), _output.ToString());

        var provisional = target.Nodes[0].Metadata.Keyspaces.Values.Where(static keyspace => !keyspace.Provisional.IsEmpty);
        Assert.Equal(["capped", "unchosen"], provisional.Select(static keyspace => keyspace.Name));
    }

    [Fact]
    public async Task A_later_run_copies_changes_and_keeps_writes_made_on_the_target()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source,
            Keyspace,
            "CREATE TYPE k.place (street text, zip int)",
            "CREATE TABLE k.t (p int, c int, s text static, a int, b text, m map<text, int>, l list<int>, u place, PRIMARY KEY (p, c)) WITH CLUSTERING ORDER BY (c DESC)",
            "CREATE TABLE k.\"Keys\" (id int PRIMARY KEY)",
            "INSERT INTO k.t (p, c, s, a, b, m, l, u) VALUES (1, 1, 'static', 1, 'b', {'x': 1, 'y': 2}, [1, 2], {street: 's', zip: 1}) USING TIMESTAMP 1000",
            $"UPDATE k.t USING TIMESTAMP 2000 AND TTL 1000000 SET a = 2, m['y'] = 3 {Row}",
            "INSERT INTO k.t (p, c, a) VALUES (1, 2, 1) USING TIMESTAMP 1000",
            "INSERT INTO k.t (p, c, a) VALUES (1, 3, 1)",
            "INSERT INTO k.t (p, s) VALUES (2, 'alone')",
            "INSERT INTO k.\"Keys\" (id) VALUES (1)");

        Assert.True(await MigrateAsync(source, target), _output.ToString());
        const string Times = $"SELECT writetime(a), writetime(b), writetime(m), writetime(l), writetime(u), writetime(s) FROM k.t {Row}";
        Assert.Equal(await TextAsync(source, Times), await TextAsync(target, Times));
        Assert.InRange(int.Parse(await TextAsync(target, $"SELECT ttl(a) FROM k.t {Row}"), CultureInfo.InvariantCulture), 900_000, 1_000_000);

        await ExecuteAsync(
            source,
            $"DELETE b, m['x'] FROM k.t {Row}",
            $"UPDATE k.t SET l = l - [2] {Row}",
            "DELETE FROM k.t WHERE p = 1 AND c = 2",
            "DELETE FROM k.t WHERE p = 1 AND c = 3",
            "DELETE s FROM k.t WHERE p = 2",
            "DELETE FROM k.\"Keys\" WHERE id = 1",
            "ALTER TABLE k.t ADD later int",
            "INSERT INTO k.t (p, c, later) VALUES (3, 1, 5)");
        await ExecuteAsync(
            target,
            "UPDATE k.t SET b = 'newer' WHERE p = 1 AND c = 2",
            "INSERT INTO k.t (p, c, a) VALUES (4, 1, 1)");

        Assert.False(await MigrateAsync(source, target));
        Assert.True(_output.ToString().Contains("4 in the target: 2 different", StringComparison.Ordinal), _output.ToString());
        Assert.Equal("null newer", await TextAsync(target, "SELECT a, b FROM k.t WHERE p = 1 AND c = 2"));
        const string Changed = $"SELECT a, b, m, l, u FROM k.t {Row}";
        Assert.Equal("2 null {'y': 3} [1] {street: 's', zip: 1}", await TextAsync(target, Changed));
        Assert.Equal(await TextAsync(source, Changed), await TextAsync(target, Changed));

        await ExecuteAsync(target, "DELETE FROM k.t WHERE p = 1 AND c = 2", "DELETE FROM k.t WHERE p = 4");
        Assert.True(await MigrateAsync(source, target, verifyOnly: true), _output.ToString());
    }

    [Theory]
    [InlineData("eventual")]
    [InlineData("global")]
    public async Task A_table_with_max_ttl_gets_rows_without_values_and_loses_removed_elements(string consistency)
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source,
            $"{Keyspace} AND consistency = '{consistency}'",
            "CREATE TABLE k.t (p int, c int, s set<int> static, e set<int>, PRIMARY KEY (p, c)) WITH max_ttl = 900000",
            "INSERT INTO k.t (p, c, s, e) VALUES (1, 1, {1, 2}, {1, 2}) USING TTL 500000",
            "INSERT INTO k.t (p, c) VALUES (1, 2)");
        Assert.True(await MigrateAsync(source, target), _output.ToString());

        await ExecuteAsync(source, $"UPDATE k.t SET s = s - {{1}}, e = e - {{2}} {Row}");
        Assert.True(await MigrateAsync(source, target), _output.ToString());

        Assert.Equal("1 {2} {1}; 2 {2} null", await TextAsync(target, "SELECT c, s, e FROM k.t"));
        Assert.Matches(@"^\[(4\d{5}|500000)\]$", await TextAsync(target, $"SELECT ttl(e) FROM k.t {Row}"));
    }

    [Fact]
    public async Task The_max_ttl_of_a_target_shortens_no_value_and_each_run_renews_rows_without_values()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        const string Table = "CREATE TABLE k.t (id int PRIMARY KEY, a int)";
        await ExecuteAsync(target, Keyspace, $"{Table} WITH max_ttl = 900000");
        await ExecuteAsync(source, Keyspace, Table, "INSERT INTO k.t (id) VALUES (1)", "INSERT INTO k.t (id, a) VALUES (2, 1)");
        Assert.False(await MigrateAsync(source, target));
        Assert.Contains("k.t (id: 2): refused: A TTL must be", _output.ToString(), StringComparison.Ordinal);

        await ExecuteAsync(source, "DELETE FROM k.t WHERE id = 2");
        _output.GetStringBuilder().Clear();
        Assert.True(await MigrateAsync(source, target), _output.ToString());
        Assert.Contains("copied: 1 row", _output.ToString(), StringComparison.Ordinal);

        await ExecuteAsync(source, "DELETE FROM k.t WHERE id = 1");
        Assert.True(await MigrateAsync(source, target), _output.ToString());
    }

    [Fact]
    public async Task Rows_that_the_target_already_had_are_never_deleted()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        string[] schema = [Keyspace, "CREATE TABLE k.t (id int PRIMARY KEY, a int)"];
        await ExecuteAsync(source, [.. schema, "INSERT INTO k.t (id, a) VALUES (1, 1) USING TIMESTAMP 1000"]);
        await ExecuteAsync(target, [.. schema, "INSERT INTO k.t (id, a) VALUES (2, 1) USING TIMESTAMP 1000"]);

        Assert.False(await MigrateAsync(source, target));
        await ExecuteAsync(source, "DELETE FROM k.t WHERE id = 1");
        Assert.False(await MigrateAsync(source, target));

        Assert.Equal("2", await TextAsync(target, "SELECT id FROM k.t"));
    }

    [Fact]
    public async Task A_leader_based_keyspace_is_kept_up_to_date_except_for_rows_written_on_the_target()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source,
            [
                $"{Keyspace} AND consistency = 'global'",
                "CREATE TABLE k.t (p int, c int, s int static, v int, m map<int, int>, l list<int>, PRIMARY KEY (p, c))",
                .. Enumerable.Range(1, 4).Select(static c => $"INSERT INTO k.t (p, c, s, v, m, l) VALUES (1, {c}, 1, 1, {{1: 1}}, [1, 2])"),
                $"UPDATE k.t USING TTL 1000000 SET m[2] = 2 {Row}",
            ]);
        Assert.True(await MigrateAsync(source, target), _output.ToString());

        await ExecuteAsync(
            source,
            "ALTER TABLE k.t ADD a int",
            $"UPDATE k.t SET s = null, v = null, m = m - {{1}}, l = l - [1] {Row}",
            "DELETE FROM k.t WHERE p = 1 AND c = 2",
            "UPDATE k.t USING TTL 1000000 SET v = 1 WHERE p = 1 AND c = 3");
        Assert.True(await MigrateAsync(source, target), _output.ToString());
        Assert.NotEqual("null", await TextAsync(target, "SELECT ttl(v) FROM k.t WHERE p = 1 AND c = 3"));

        await ExecuteAsync(target, "UPDATE k.t SET v = 9 WHERE p = 1 AND c IN (4, 5)");
        Assert.False(await MigrateAsync(source, target));
        Assert.Contains("copied: 0 rows written, 0 deleted", _output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writes_and_deletes_on_a_leader_based_target_are_kept_whatever_their_values()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, $"{Keyspace} AND consistency = 'global'", "CREATE TABLE k.t (p int, c int, v int, PRIMARY KEY (p, c))");
        await ExecuteAsync(source, Set(1, "1, 2, 3, 4, 5, 6, 7"));
        Assert.True(await MigrateAsync(source, target), _output.ToString());
        await ExecuteAsync(source, Set(2, "1, 7"), Delete(2));
        Assert.True(await MigrateAsync(source, target), _output.ToString());

        await ExecuteAsync(source, Set(3, "3, 5"), Delete(4), Set(1, "7"));
        await ExecuteAsync(target, Set(1, "1, 2, 3, 4"), Delete(5), "DELETE v FROM k.t WHERE p = 1 AND c = 6");
        for (var run = 0; run < 2; run++)
        {
            Assert.False(await MigrateAsync(source, target));
            Assert.Equal("1 1; 2 1; 3 1; 4 1; 6 null; 7 1", await TextAsync(target, "SELECT c, v FROM k.t"));
        }

        Assert.Contains("in the target: 6 different", _output.ToString(), StringComparison.Ordinal);

        static string Set(int value, string rows) => $"UPDATE k.t SET v = {value} WHERE p = 1 AND c IN ({rows})";

        static string Delete(int row) => $"DELETE FROM k.t WHERE p = 1 AND c = {row}";
    }

    /// <summary>A proxy answers the second run's reads from a table that lacks the application's writes.</summary>
    [Fact]
    public async Task A_write_on_a_leader_based_target_is_kept_if_it_follows_the_read_of_its_row()
    {
        const string Global = $"{Keyspace} AND consistency = 'global'";
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, Global, "CREATE TABLE k.t (p int PRIMARY KEY, v int)", "UPDATE k.t SET v = 1 WHERE p IN (1, 2, 4)");
        await ExecuteAsync(target, Global, "CREATE TABLE k.s (p int PRIMARY KEY, v int)", "UPDATE k.s SET v = 1 WHERE p IN (1, 2, 4)");
        Assert.True(await MigrateAsync(source, target), _output.ToString());
        await ExecuteAsync(source, "UPDATE k.t SET v = 2 WHERE p IN (1, 3, 4)", "DELETE FROM k.t WHERE p = 2");
        await ExecuteAsync(target, "UPDATE k.t SET v = 9 WHERE p IN (1, 2, 3)");
        using var stale = new RewritingProxy(
            target.ContactPoints[0], static text => text.Replace("\"t\" WHERE token", "s WHERE token", StringComparison.Ordinal));

        await MigrateAsync(Links(source, target) with { Target = stale.Address });

        Assert.Equal("9; 9; 9; 2", await TextAsync(target, "SELECT v FROM k.t WHERE p IN (1, 2, 3, 4)"));
    }

    [Fact]
    public async Task A_table_that_is_left_behind_fails_the_run_unless_it_is_skipped()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, Keyspace, "CREATE TABLE k.t (p int PRIMARY KEY)", "CREATE TABLE k.hits (p int PRIMARY KEY, n counter)");

        Assert.False(await MigrateAsync(source, target));
        Assert.EndsWith("add --skip-table k.hits\n", _output.ToString(), StringComparison.Ordinal);
        Assert.False(await MigrateAsync(source, target, verifyOnly: true));
        Assert.True(await MigrateAsync(Links(source, target), skipped: "k.hits"));
        await Assert.ThrowsAsync<FormatException>(() => MigrateAsync(Links(source, target), skipped: "k.hit"));
    }

    [Fact]
    public async Task Options_that_differ_in_an_existing_target_are_named()
    {
        const string Table = "CREATE TABLE k.t (p int PRIMARY KEY)";
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, $"{Keyspace} AND consistency = 'global'", $"{Table} WITH timestamps = 'server'");
        await ExecuteAsync(target, Keyspace, Table);

        await MigrateAsync(source, target, verifyOnly: true);

        Assert.Equal(
            [
                "not copied: option of k: consistency is 'global' in the source, and 'eventual' in the target",
                "not copied: option of k.t: timestamps is 'server' in the source, and not set in the target",
            ],
            _output.ToString().Split('\n').Where(static line => line.StartsWith("not copied", StringComparison.Ordinal)));
        Assert.EndsWith("the same rows, but different options (2, listed above)\n", _output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>The target is add-wins either because the source is, or because the user has created it so.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_add_wins_table_is_copied_and_kept_up_to_date(bool isSourceAddWins)
    {
        const string Cart = "CREATE TABLE k.cart (p int, line uuid, a int, b text, PRIMARY KEY (p, line))";
        const string AddWins = $"{Cart} WITH conflicts = 'add_wins'";
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, Keyspace, isSourceAddWins ? AddWins : Cart, Adding(1), Adding(2), $"{Adding(3)} USING TTL 1000000");
        await ExecuteAsync(target, isSourceAddWins ? [] : [Keyspace, AddWins]);

        Assert.True(await MigrateAsync(source, target), _output.ToString());
        var left = await TextAsync(target, $"SELECT ttl(a) FROM k.cart {Line(3)}");
        Assert.InRange(int.Parse(left, CultureInfo.InvariantCulture), 900_000, 1_000_000);

        // The target's own add stays, and so does its removal of a line that the source still has.
        await ExecuteAsync(source, $"DELETE FROM k.cart {Line(1)}", Adding(4));
        await ExecuteAsync(target, $"DELETE FROM k.cart {Line(2)}", Adding(5));
        Assert.False(await MigrateAsync(source, target));
        Assert.Equal("3 1; 4 1; 5 1", await TextAsync(target, "SELECT a, writetime(a) FROM k.cart"));

        static string Line(int number) => $"WHERE p = 1 AND line = 00000000-0000-4000-8000-{number:x12}";

        static string Adding(int number) =>
            $"INSERT INTO k.cart (p, line, a, b) VALUES (1, 00000000-0000-4000-8000-{number:x12}, {number}, 'b')";
    }

    [Fact]
    public async Task Tables_and_rows_that_would_break_the_add_wins_rule_are_reported()
    {
        const string Columns = "(id uuid PRIMARY KEY, a int)", AddWins = "WITH conflicts = 'add_wins'";
        const string Insert = "INSERT INTO k.changed (id, a) VALUES (00000000-0000-4000-8000-000000000001,";
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source, Keyspace, $"CREATE TABLE k.cart {Columns} {AddWins}", $"CREATE TABLE k.changed {Columns}", $"{Insert} 2)");
        await ExecuteAsync(
            target, Keyspace, $"CREATE TABLE k.cart {Columns}", $"CREATE TABLE k.changed {Columns} {AddWins}", $"{Insert} 1)");

        Assert.False(await MigrateAsync(source, target));

        Assert.Contains("it is an add-wins table, and the target table is not", _output.ToString(), StringComparison.Ordinal);
        Assert.Contains("UPDATE is not allowed on add-wins table k.changed", _output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Cassandra before 5.0 refuses <c>writetime</c> of collections.</summary>
    [Fact]
    public async Task Collections_without_write_times_are_copied_whole_and_newer_ones_stay()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        string[] schema = [Keyspace, "CREATE TABLE k.t (id int PRIMARY KEY, m map<text, int>, l list<int>)"];
        await ExecuteAsync(source, [.. schema, "INSERT INTO k.t (id, m, l) VALUES (1, {'x': 1, 'y': 2}, [1, 2])", "INSERT INTO k.t (id, m, l) VALUES (2, {'x': 1}, [1])"]);
        await ExecuteAsync(target, schema);

        await CopyAsync(run: 1);
        Assert.Equal("1 {'x': 1, 'y': 2} [1, 2]; 2 {'x': 1} [1]", await RowsAsync());

        await ExecuteAsync(source, "DELETE m['x'] FROM k.t WHERE id = 1", "UPDATE k.t SET l = l - [1] WHERE id = 1", "UPDATE k.t SET m['z'] = 3 WHERE id = 2");
        await ExecuteAsync(target, "UPDATE k.t SET m = {'own': 1} WHERE id = 2");
        await CopyAsync(run: 2);
        Assert.Equal("1 {'y': 2} [2]; 2 {'own': 1} [1]", await RowsAsync());

        async Task<string> RowsAsync() => string.Join("; ", (await TextAsync(target, "SELECT id, m, l FROM k.t")).Split("; ").Order(StringComparer.Ordinal));

        async Task CopyAsync(int run)
        {
            var links = Links(source, target);
            await using var reader = new CqlReader(links.Source, links.Retries);
            await using var writer = new CqlWriter(links.Target, links.Retries);
            var definition = Assert.Single((await SchemaReader.ReadAsync(reader, ["k"], CancellationToken.None)).Tables);
            var shape = new TableShape(definition, sourceReportsMultiCell: false);
            var key = (await reader.ExecuteAsync(shape.SelectKeys(1), CancellationToken.None)).Columns!;
            var table = new TableCopy(shape, key, new TableProgress(default, default, HadRows: false, Ranges: 1));
            await new RangeCopy(links, writer, table, copiedUpTo: 1_000 + run, new Tally(1)).RunAsync(0, Path.Combine(_directory.FullName, "rows"), CancellationToken.None);
        }
    }

    /// <summary>Cassandra 3 rejected <c>writetime</c> of frozen collections until CASSANDRA-17628.</summary>
    [Fact]
    public async Task Frozen_collections_are_copied_from_a_source_that_refuses_their_write_times()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, Keyspace, "CREATE TABLE k.t (id int PRIMARY KEY, a int, f frozen<list<int>>)", "INSERT INTO k.t (id, a, f) VALUES (1, 1, [1, 2]) USING TIMESTAMP 1000");
        using var old = new RewritingProxy(source.ContactPoints[0], static text => text.Replace("writetime(\"f\")", "writetime(id)", StringComparison.Ordinal));

        Assert.True(await MigrateAsync(source, target, through: old.Address), _output.ToString());
        Assert.Equal("1000 [1, 2]", await TextAsync(target, "SELECT writetime(a), f FROM k.t"));

        await ExecuteAsync(source, "UPDATE k.t SET f = [0] WHERE id = 1");
        Assert.True(await MigrateAsync(source, target, through: old.Address), _output.ToString());
        Assert.Equal("[0]", await TextAsync(target, "SELECT f FROM k.t"));
    }

    [Theory]
    [InlineData(HiddenTimeToLive.Expire, true)]
    [InlineData(HiddenTimeToLive.Keep, false)]
    internal async Task A_collection_beside_expiring_values_needs_a_choice(HiddenTimeToLive choice, bool expires)
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source, Keyspace, "CREATE TABLE k.t (id int PRIMARY KEY, a int, f frozen<list<int>>)",
            "INSERT INTO k.t (id, f) VALUES (1, [1])", "UPDATE k.t USING TTL 3600 SET a = 1 WHERE id = 1");
        using var old = new RewritingProxy(
            source.ContactPoints[0], static text => text.Replace("writetime(\"f\")", "writetime(id)", StringComparison.Ordinal));

        Assert.False(await MigrateAsync(source, target, through: old.Address));
        Assert.Contains("--hidden-ttl", _output.ToString(), StringComparison.Ordinal);

        _hiddenTimeToLive = choice;
        Assert.True(await MigrateAsync(source, target, through: old.Address), _output.ToString());
        Assert.Equal(expires, await TextAsync(target, "SELECT ttl(f) FROM k.t") != "null");
    }

    [Theory]
    [InlineData(HiddenTimeToLive.Expire, @"^3\d\d\d$")]
    [InlineData(HiddenTimeToLive.Keep, "^null$")]
    internal async Task A_row_that_shows_no_TTL_needs_a_choice_if_the_table_has_a_default(HiddenTimeToLive choice, string ttl)
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source, Keyspace, "CREATE TABLE k.t (id int PRIMARY KEY, f frozen<list<int>>) WITH default_time_to_live = 3600",
            "INSERT INTO k.t (id, f) VALUES (1, [1])");
        using var old = new RewritingProxy(
            source.ContactPoints[0], static text => text.Replace("writetime(\"f\")", "writetime(id)", StringComparison.Ordinal));

        Assert.False(await MigrateAsync(source, target, through: old.Address));

        _hiddenTimeToLive = choice;
        Assert.True(await MigrateAsync(source, target, through: old.Address), _output.ToString());
        Assert.Matches(ttl, await TextAsync(target, "SELECT ttl(f) FROM k.t"));
    }

    [Fact]
    public async Task An_encrypted_table_is_copied_only_into_one_that_exists()
    {
        const string Create = "CREATE TABLE k.t (id int PRIMARY KEY)";
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, Keyspace, Create, "INSERT INTO k.t (id) VALUES (1)");
        using var foreign = new RewritingProxy(source.ContactPoints[0], static text => text.Replace(
            "* FROM system_schema.tables",
            "keyspace_name, table_name, id, flags, (map<text, blob>){'scylla_encryption_options': 0x01} AS extensions "
                + "FROM system_schema.tables",
            StringComparison.Ordinal));

        Assert.False(await MigrateAsync(source, target, through: foreign.Address));
        Assert.Contains("create it in the target first", _output.ToString(), StringComparison.Ordinal);

        await ExecuteAsync(target, Create);
        Assert.True(await MigrateAsync(source, target, through: foreign.Address), _output.ToString());
        Assert.Equal("1", await TextAsync(target, "SELECT id FROM k.t"));
    }

    [Fact]
    public async Task Options_of_another_database_are_reported_and_the_others_are_kept()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(source, Keyspace, "CREATE TABLE k.t (id int PRIMARY KEY) WITH read_repair = 'NONE'");
        using var foreign = new RewritingProxy(source.ContactPoints[0], static text => text.Replace(
            "* FROM system_schema.tables",
            "keyspace_name, table_name, id, flags, read_repair, caching AS compression, comment AS novel, "
                + "(map<text, blob>){'cdc': 0x01} AS extensions FROM system_schema.tables",
            StringComparison.Ordinal));

        Assert.True(await MigrateAsync(source, target, through: foreign.Address), _output.ToString());

        Assert.Contains("option compression of k.t: it concerns only", _output.ToString(), StringComparison.Ordinal);
        Assert.Contains("option cdc of k.t: Coterie has no such option", _output.ToString(), StringComparison.Ordinal);
        Assert.Contains("option novel of k.t: Coterie has no such option", _output.ToString(), StringComparison.Ordinal);
        Assert.Equal("NONE", await TextAsync(target, "SELECT read_repair FROM system_schema.tables WHERE keyspace_name = 'k'"));
    }

    [Fact]
    public async Task Nothing_is_copied_if_the_source_may_mask_a_column()
    {
        await using var source = await PatientCluster.StartAsync(1);
        await using var target = await PatientCluster.StartAsync(1);
        await ExecuteAsync(
            source,
            Keyspace,
            "CREATE TABLE k.t (id int PRIMARY KEY, secret text)",
            "CREATE TABLE k.masks (keyspace_name text PRIMARY KEY, table_name text, column_name text)",
            "INSERT INTO k.masks (keyspace_name, table_name, column_name) VALUES ('k', 't', 'secret')");
        using var masking = new RewritingProxy(source.ContactPoints[0], static text => text.Replace("system_schema.column_masks", "k.masks", StringComparison.Ordinal));

        var refusal = await Assert.ThrowsAsync<FormatException>(() => MigrateAsync(source, target, through: masking.Address));

        Assert.Contains("k.t has masked columns (secret)", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("", await TextAsync(target, "SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'k'"));
    }

    private static async Task ExecuteAsync(CoterieCluster cluster, params string[] statements)
    {
        foreach (var statement in statements)
        {
            await cluster.ExecuteAsync(statement);
        }
    }

    private static async Task<string> TextAsync(CoterieCluster cluster, string statement)
    {
        var result = await NodeClient.ExecuteAsync(cluster.ContactPoints[0], statement, CancellationToken.None);
        return string.Join("; ", result.Rows.Select(row => string.Join(' ', row.Zip(result.Columns!, static (value, column) => ValueText.Format(column.Type, value)))));
    }

    private Task<bool> MigrateAsync(CoterieCluster source, CoterieCluster target, bool verifyOnly = false, IPEndPoint? through = null) =>
        MigrateAsync(Links(source, target, through), verifyOnly);

    private async Task<bool> MigrateAsync(MigrationLinks links, bool verifyOnly = false, params string[] skipped)
    {
        var settings = new MigrateSettings("", null, null, "", [], new Dictionary<string, int>(), null, 2, Path.Combine(_directory.FullName, "state"), verifyOnly);
        await using var migration = new Migration(
            settings with { SkippedTables = skipped, HiddenTimeToLive = _hiddenTimeToLive },
            links,
            new MigrateOutput(_output, isTerminal: false, TimeProvider.System),
            TimeProvider.System);
        return await migration.RunAsync(CancellationToken.None);
    }

    private static MigrationLinks Links(CoterieCluster source, CoterieCluster target, IPEndPoint? through = null) =>
        new(through ?? source.ContactPoints[0], target.ContactPoints[0], new Retries(TimeProvider.System), new RowRate(null, TimeProvider.System));
}
