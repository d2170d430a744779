using System.Text;
using Coterie.Clients.Schema;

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
    [InlineData("{0}USE other", "line 3 is not a CQL statement")]
    [InlineData("{0}CONSISTENCY ALL;", "line 3 is not a CQL statement")]
    [InlineData("{0}INSERT INTO t (a) VALUES ('a);", "a string, comment or batch from line 3 on is not closed")]
    [InlineData("{0}/* DROP TABLE t;", "a string, comment or batch from line 3 on is not closed")]
    public async Task A_script_that_had_no_effect_can_be_corrected(string wrong, string reason)
    {
        var error = await ErrorAsync(Create with { Text = wrong.Replace("{0}", Create.Text) });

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

    /// <summary>
    /// The test first applies the undo scripts without their forward scripts. That records them in the history, as
    /// the client of 0.11.0 did.
    /// </summary>
    [Fact]
    public async Task A_history_that_has_recorded_undo_scripts_continues_after_them()
    {
        SchemaScript[] undos = [new("U1__a.cql", $"DROP TABLE IF EXISTS {_table}"), new("U2__b.cql", $"DROP TABLE IF EXISTS {_table}")];
        SchemaScript[] forward = [Create with { Name = "V1__a.cql" }, Count with { Name = "V2__b.cql" }];
        Assert.Equal(["U1__a.cql", "U2__b.cql"], await ApplyAsync(undos));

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
    [InlineData(null, "1_a.down.cql", "undoes another")]
    [InlineData("1_a.cql", "2_a_rollback.cql", "undoes another")]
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

    private async Task<string> ErrorAsync(params SchemaScript[] scripts) =>
        (await Assert.ThrowsAsync<SchemaScriptException>(() => ApplyAsync(scripts))).Message;
}
