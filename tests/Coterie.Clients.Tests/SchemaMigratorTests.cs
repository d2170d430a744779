using System.Text;
using Coterie.Clients.Schema;
using Microsoft.Extensions.Logging;

namespace Coterie.Clients.Tests;

public sealed class SchemaMigratorTests(Database database)
{
    private readonly string _table = $"m{Guid.NewGuid():N}";

    private CoterieClient Db => database.Client;

    private SchemaScript Create => new("create", $"CREATE TABLE {_table} (\n  id int PRIMARY KEY, n counter);\n");

    private SchemaScript Count => new("count", $"UPDATE {_table} SET n = n + 1 WHERE id = 1; ALTER TABLE {_table} ADD m counter");

    [Fact]
    public async Task Ten_instances_apply_each_script_once_and_return_only_when_all_are_applied()
    {
        var applied = await Task.WhenAll(Enumerable.Range(0, 10).Select(async _ =>
        {
            await using var db = new CoterieClient(database.Options());
            var own = await new SchemaMigrator(db, $"{_table}_log").ApplyAsync([Create, Count]);
            Assert.Equal((1, null), await db.QueryFirstOrDefaultAsync<(long, long?)>($"SELECT n, m FROM {new CqlName(_table)}"));
            return own;
        }));

        Assert.Equal(["count", "create"], applied.SelectMany(static names => names).Order());
        Assert.Empty(await ApplyAsync(Create));
    }

    [Theory]
    [InlineData("")]
    [InlineData("if not exists")]
    public async Task The_first_script_can_create_its_keyspace_while_instances_start_together(string condition)
    {
        var options = database.Options();
        options.Keyspace = $"own_{Guid.NewGuid():N}";
        var replication = "{'class': 'SimpleStrategy', 'replication_factor': 1}";
        var keyspace = $"create keyspace {condition} {options.Keyspace} WITH replication = {replication}";
        var first = Create with { Text = $"-- Start\n{keyspace};{Create.Text}" };

        var applied = await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            await using var db = new CoterieClient(options);
            return await new SchemaMigrator(db).ApplyAsync([first, Count]);
        }));

        Assert.Equal(["count", "create"], applied.SelectMany(static names => names).Order());
    }

    [Fact]
    public async Task A_changed_or_inserted_script_is_an_error_but_other_spaces_and_comments_are_not()
    {
        await ApplyAsync(Create);

        Assert.Empty(await ApplyAsync(Create with { Text = $"\uFEFF-- The table\n{Create.Text}".ReplaceLineEndings("\r\n") }));
        Assert.Empty(await ApplyAsync(Create with { Text = Create.Text.Replace("\n", " /* a */ \n").Replace(";", " -- b") }));
        Assert.Contains("create has changed", await ErrorAsync(Create with { Text = Create.Text + Count.Text }, Count));
        Assert.Contains("count is number 1, but create", await ErrorAsync(Count, Create));
        await Assert.ThrowsAsync<ArgumentException>(() => ApplyAsync(Create, Create));
    }

    [Theory]
    [InlineData("CREATE TABEL", "line 1 failed")]
    [InlineData("-- A table\nCREATE TABLE t (\n  id int PRIMARY KEY,\n  a int b int)", "line 2 failed: line 4:8 ")]
    [InlineData("{0}USE other", "line 3 is a USE of another keyspace")]
    [InlineData("DROP KEYSPACE IF EXISTS {1};{0}", "line 1 would delete")]
    [InlineData("{0}drop schema \"{1}\"", "line 3 would delete")]
    [InlineData("{0}DROP TABLE {1}.{2}", "line 3 would delete")]
    [InlineData("{0}TRUNCATE {2};", "line 3 would delete")]
    [InlineData("{0}DESCRIBE TABLES", "line 3 is a DESCRIBE statement")]
    [InlineData("-- up: a table\n{0}-- down: no table\nDROP TABLE t", "the comment in line 4 may begin a part that undoes")]
    [InlineData("\uFEFF-- A row\nINSERT INTO t (a) VALUES ('a);", "a string, comment or batch from line 2 on is not closed")]
    [InlineData("{0}CONSISTENCY ALL;", "line 3 is not a CQL statement")]
    [InlineData("{0}INSERT INTO t (a) VALUES ('a);", "a string, comment or batch from line 3 on is not closed")]
    [InlineData("{0}/* DROP TABLE t;", "a string, comment or batch from line 3 on is not closed")]
    public async Task A_script_that_had_no_effect_can_be_corrected(string wrong, string reason)
    {
        var text = wrong.Replace("{0}", Create.Text).Replace("{1}", database.Options().Keyspace).Replace("{2}", $"{_table}_log");
        var error = await ErrorAsync(Create with { Text = text });

        Assert.Contains($"was not applied, because {reason}", error);
        Assert.Equal(["create"], await ApplyAsync(Create with { Text = $"use {database.Options().Keyspace}; {Create.Text}" }));
    }

    [Fact]
    public async Task A_half_applied_script_stops_every_start_until_the_statement_in_the_error_is_run()
    {
        Assert.Contains("after 1 of its statements, line 3 failed", await ErrorAsync(Create with { Text = Create.Text + "ALTER TABEL" }));
        var error = await ErrorAsync(Create, Count);

        await Db.ExecuteAsync(CqlStatement.FromText(error.Split('\n')[^3]));

        Assert.Equal(["count"], await ApplyAsync(Create, Count));
    }

    [Fact]
    public async Task The_script_of_an_instance_that_died_is_reported_and_not_run_again_unasked()
    {
        await ApplyAsync(Create);
        await Db.ExecuteAsync($"""
            INSERT INTO {new CqlName($"{_table}_log")} (position, name, owner, done, finished)
            VALUES (2, 'count', uuid(), 0, false) IF NOT EXISTS
            """);
        var hurried = new SchemaMigrator(Db, $"{_table}_log") { StallTimeout = TimeSpan.FromMilliseconds(1) };

        var error = await Assert.ThrowsAsync<SchemaScriptException>(() => hurried.ApplyAsync([Create, Count]));

        Assert.Contains("count is half applied", error.Message);
        await Db.ExecuteAsync(CqlStatement.FromText(error.Message.Split('\n')[^1]));
        Assert.Equal(["count"], await ApplyAsync(Create, Count));
    }

    [Theory]
    [InlineData("000001_users.up.cql", "000001_users.down.cql")]
    [InlineData("1_users.cql", "1_users.DOWN.cql")]
    [InlineData("1_users_up.cql", "1_users_down.cql")]
    [InlineData("1_create_users_up.cql", "1_drop_users_down.cql")]
    [InlineData("1_users.cql", "1_users-rollback.cql")]
    [InlineData("1_users.up.cql", "1_drop_users.down.cql")]
    [InlineData("1_rollback_log.up.cql", "1_rollback_log.down.cql")]
    [InlineData("001.do.users.cql", "001.undo.users.cql")]
    [InlineData("1_users/up.cql", "1_users/down.cql")]
    [InlineData("V1_1__users.cql", "U1.1__drop_users.cql")]
    [InlineData("App.Schema.V1__users.cql", "App.Schema.U1__users.cql")]
    public async Task An_undo_script_is_left_out_if_the_script_that_it_undoes_is_there(string forward, string undo)
    {
        await Db.ExecuteAsync(CqlStatement.FromText(Create.Text));
        await Db.ExecuteAsync($"UPDATE {new CqlName(_table)} SET n = n + 1 WHERE id = 1");
        var create = new SchemaScript(forward, Create.Text.Replace("TABLE", "TABLE IF NOT EXISTS"));

        Assert.Equal([forward], await ApplyAsync(new(undo, $"DROP TABLE {_table}"), create));
        Assert.Equal(1, await Db.QueryFirstOrDefaultAsync<long>($"SELECT n FROM {new CqlName(_table)}"));
    }

    [Theory]
    [InlineData("1_scale_up.cql", "2_scale_down.cql")]
    [InlineData("20300101_orders.cql", "20300101_count_down.cql")]
    [InlineData("1_mark.cql", "1_markdown.cql")]
    [InlineData("1_up.cql", "1.1_down.cql")]
    [InlineData("orders", "orders_rollback")]
    public void A_name_that_only_resembles_that_of_an_undo_script_is_not_one(string first, string second) =>
        Assert.False(new ScriptNames([first, second]).IsUndo(second));

    [Theory]
    [InlineData("-- description: a count\n-- authoredAt: 1\n-- up:\n\nADD;\n\n-- down:\n\nUNDO;", 1)]
    [InlineData("-- up:\r\n-- stage: 1\r\nADD\r\n-- stage: 2\r\nADD\r\n-- down: both\r\n-- stage: 1\r\nUNDO", 2)]
    [InlineData("\uFEFF-- +goose Up\n-- +goose StatementBegin\nADD;\n  --+goose down\nUNDO; USE other; '", 1)]
    [InlineData("-- migrate:up\nADD;\n-- migrate:down transaction:false\nUNDO;\n-- migrate:up\nADD;\n-- migrate:down\nUNDO", 2)]
    [InlineData("-- +goose Up\nADD;\n-- +goose Down\n-- up: a note\nUNDO;", 1)]
    [InlineData("-- Up Migration\nADD;\n-- Down Migration\nUNDO;", 1)]
    [InlineData("ADD;\n-- +migrate Down\nUNDO;", 1)]
    [InlineData("ADD;\n-- down: for maintenance on Sundays\nADD;", 2)]
    [InlineData("ADD; /*\n-- down:\n*/ ADD;", 2)]
    [InlineData("CREATE TYPE NAME (\n  -- up: votes for\n  up int,\n  -- down:\n  down int);\nADD;", 1)]
    public async Task The_part_of_a_script_that_undoes_it_is_left_out(string text, long added)
    {
        var add = $"UPDATE {_table} SET n = n + 1 WHERE id = 1";
        text = text.Replace("ADD", add).Replace("UNDO", $"TRUNCATE {_table}").Replace("NAME", _table);

        await ApplyAsync(Create, new("count", text));

        Assert.Equal(added, await Db.QueryFirstOrDefaultAsync<long>($"SELECT n FROM {new CqlName(_table)}"));
    }

    /// <summary>Version 0.12.0 of the client records the checksum of both parts, and its instances may run beside newer ones.</summary>
    [Fact]
    public void The_checksum_includes_the_part_that_undoes_the_script() => Assert.Equal(
        Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData("TRUNCATE a;TRUNCATE b"u8)),
        new ParsedScript("-- up:\nTRUNCATE a;\n-- down:\nTRUNCATE b;", "k", "log").Checksum);

    [Theory]
    [InlineData("'SimpleStrategy'};\nCONSISTENCY ALL", "line 3 is not a CQL statement")]
    [InlineData("'NoStrategy'}", "line 2 failed: Replication strategy class")]
    public async Task A_script_that_cannot_create_its_keyspace_names_the_cause(string rest, string reason)
    {
        var options = database.Options();
        options.Keyspace = _table;
        await using var db = new CoterieClient(options);
        var script = new SchemaScript("first", $"\nCREATE KEYSPACE {_table} WITH replication = {{'class': {rest}");

        var error = await Assert.ThrowsAsync<SchemaScriptException>(() => new SchemaMigrator(db).ApplyAsync([script]));

        Assert.Contains($"first was not applied, because {reason}", error.Message);
    }

    [Fact]
    public async Task The_log_names_what_is_passed_over()
    {
        var (folder, log, options) = (Directory.CreateTempSubdirectory(), new HeardLog(), database.Options());
        options.Logging = log;
        await using var db = new CoterieClient(options);
        try
        {
            folder.CreateSubdirectory("_old");
            foreach (var name in new[] { "1_a_down.cql", "_2_b.sql", "_old/3_c.cql", "README.md", "1_a_up.md", "1_a_up.cql.bak" })
            {
                await File.WriteAllTextAsync(Path.Combine(folder.FullName, name), "DROP TABLE missing");
            }

            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "1_a_up.cql"), $"{Create.Text}-- down:\nDROP TABLE missing");
            await new SchemaMigrator(db, $"{_table}_log").ApplyAsync(SchemaScript.FromDirectory(folder.FullName));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        Assert.Contains(log.Lines, static line => line.Text.EndsWith(": 1_a_down.cql"));
        Assert.Contains(log.Lines, static line => line.Text.Contains("1_a_up.cql") && line.Text.Contains("line 3"));
    }

    [Theory]
    [InlineData("2_b.sql")]
    [InlineData("2_b.cql.txt")]
    [InlineData("V2__b.cq")]
    [InlineData("2_b")]
    [InlineData("v2/b.cql")]
    public void A_file_that_looks_like_a_script_and_would_be_passed_over_is_an_error(string name)
    {
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            folder.CreateSubdirectory("v2");
            File.WriteAllText(Path.Combine(folder.FullName, "1_a.cql"), "");
            File.WriteAllText(Path.Combine(folder.FullName, name), "");
            Assert.Contains($": {name}. ", Assert.Throws<IOException>(() => SchemaScript.FromDirectory(folder.FullName)).Message);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("1_drop_orders.down.cql")]
    [InlineData("2_a_rollback.cql")]
    [InlineData("U7__a.cql")]
    [InlineData("2_UsersDown.cql")]
    [InlineData("users_downgrade")]
    public async Task An_undo_script_without_a_partner_stops_all_scripts_unless_it_is_recorded(string name)
    {
        var undo = new SchemaScript(name, $"DROP TABLE IF EXISTS {_table}");
        Assert.Contains($"{name} was not applied, nor was any other", await ErrorAsync(Create, undo));
        Assert.Equal(["create"], await ApplyAsync(Create));
        Assert.Contains(name, await ErrorAsync(Create, undo));

        await RecordAsync(Create, undo);
        Assert.Equal(["3_undo_history.cql"], await ApplyAsync(Create, undo, Create with { Name = "3_undo_history.cql" }));
    }

    [Fact]
    public async Task A_history_that_has_recorded_undo_scripts_continues_after_them()
    {
        SchemaScript[] undos = [new("U1__a.cql", $"DROP TABLE IF EXISTS {_table}"), new("U2__b.cql", $"DROP TABLE IF EXISTS {_table}")];
        SchemaScript[] forward = [Create with { Name = "V1__a.cql" }, Count with { Name = "V2__b.cql" }];
        await RecordAsync(undos);

        Assert.Equal(["V1__a.cql", "V2__b.cql"], await ApplyAsync([.. undos, .. forward]));
        Assert.Empty(await ApplyAsync(forward));
        Assert.Contains("V2__b.cql is number 3, but V1__a.cql", await ErrorAsync(forward[1], forward[0]));
    }

    [Theory]
    [InlineData("V2__b.cql", "V10__c.cql", null)]
    [InlineData("1.cql", "1.1_download.cql", null)]
    [InlineData("events", "texts", null)]
    [InlineData("R__views.cql", "V1__a.cql", "by the alphabet, not by a number")]
    [InlineData("V2__b.cql", "v1__a.cql", "by the alphabet, not by a number")]
    [InlineData("01_b.cql", "1_c.cql", "the same number")]
    public void A_file_whose_place_may_surprise_has_a_warning(string? previous, string name, string? warning)
    {
        var surprise = ScriptNames.Surprise(name, previous);
        Assert.True(warning is null ? surprise is null : surprise?.Contains(warning) == true, surprise);
    }

    [Fact]
    public void Files_are_read_in_numeric_order_and_never_in_a_guessed_encoding()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        try
        {
            Assert.Throws<FileNotFoundException>(() => SchemaScript.FromDirectory(folder));
            File.WriteAllText(Path.Combine(folder, "10.cql"), "é", Encoding.Unicode);
            File.WriteAllText(Path.Combine(folder, "2.CQL"), "ü", Encoding.UTF8);
            File.WriteAllText(Path.Combine(folder, "2.1__more.cql"), "");
            File.WriteAllText(Path.Combine(folder, "10.down.cql"), "é;", Encoding.Latin1);
            Assert.Equal([new("2.CQL", "ü"), new("2.1__more.cql", ""), new("10.cql", "é")], SchemaScript.FromDirectory(folder));
            File.WriteAllText(Path.Combine(folder, "3.cql"), "é;", Encoding.Latin1);
            Assert.Contains("3.cql", Assert.Throws<IOException>(() => SchemaScript.FromDirectory(folder)).Message);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private Task<IReadOnlyList<string>> ApplyAsync(params SchemaScript[] scripts) =>
        new SchemaMigrator(Db, $"{_table}_log").ApplyAsync(scripts);

    /// <summary>Applies scripts whatever their names, as earlier clients did.</summary>
    private async Task RecordAsync(params SchemaScript[] scripts)
    {
        await ApplyAsync([.. scripts.Select(static (one, index) => one with { Name = one.Name == "create" ? one.Name : $"{index}" })]);
        foreach (var (index, script) in scripts.Index())
        {
            await Db.ExecuteAsync($"UPDATE {new CqlName($"{_table}_log")} SET name = {script.Name} WHERE position = {index + 1} IF EXISTS");
        }
    }

    private async Task<string> ErrorAsync(params SchemaScript[] scripts) =>
        (await Assert.ThrowsAsync<SchemaScriptException>(() => ApplyAsync(scripts))).Message;

    private sealed class HeardLog : ILoggerFactory, ILogger
    {
        public System.Collections.Concurrent.ConcurrentQueue<(LogLevel Level, string Text)> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            Lines.Enqueue((logLevel, formatter(state, exception)));

        public IDisposable? BeginScope<T>(T state)
            where T : notnull => null;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() => Lines.Clear();
    }
}
