using System.Text.Json.Nodes;
using Coterie.Cli.Migrate;
using Coterie.Cli.Migrate.Links;
using Coterie.Clients.Cql;
using Coterie.Model.Items;
using Coterie.Model.Schema;
using Coterie.Tools.Copy;

namespace Coterie.Cli.Tests.Tables;

/// <summary>
/// Takes every option and kind of table through every operation. Each operation keeps all of a table's settings, or tells the user why it
/// cannot. A new setting fails the test until it has a sample, and then until every operation keeps it.
/// </summary>
public sealed class TableOperationTests : IAsyncLifetime
{
    private const string ReadOnly = "CQL can read it, but not change it";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-tables-");
    private readonly Dictionary<TableSample, (Guid Id, string Settings)> _before = [];
    private SampleCluster _source = null!;

    private static TableSample[] All => TableSamples.All;

    private static IEnumerable<TableSample> OfCql => All.Where(static sample => sample.Statements is not null);

    public async ValueTask InitializeAsync()
    {
        _source = await SampleCluster.StartAsync(PathOf("source"));
        await _source.CreateSamplesAsync();
        foreach (var sample in All)
        {
            _before[sample] = (TableOf(_source, sample).Id, await SettingsAsync(_source, sample));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    /// <summary>
    /// All operations run in one test because they share the sample tables, which take seconds to create. Those
    /// that remove rows come last.
    /// </summary>
    [Fact]
    [Integration]
    public async Task Every_operation_keeps_every_setting_or_says_why_it_cannot()
    {
        await CheckSamplesAsync();
        await DescribeAsync();
        await MigrateAsync();
        await UndropAsync();
        await RestoreAsync();
        await AlterAndTruncateAsync();
        await SetByAlterAsync();
    }

    /// <summary>Checks that every setting has a sample table in which it differs from the default.</summary>
    private async Task CheckSamplesAsync()
    {
        var plain = await OptionLinesAsync("plain");
        var names = TableOption.All.Select(static option => option.Name).Union(plain.Select(static line => line.Split(' ')[0]));
        Assert.Equal(names.Except(["extensions"]).Order(), TableSamples.Options.Keys.Order());
        foreach (var name in TableSamples.Options.Keys)
        {
            Assert.Contains((await OptionLinesAsync(name)).Except(plain), line => line.StartsWith($"{name} =", StringComparison.Ordinal));
        }

        var options = All.Select(sample => TableOf(_source, sample).Options).ToList();
        object?[] used = [.. _source.Metadata.Keyspaces.Values, .. options, .. options.Select(static one => one.Items)];
        object[] defaults = [new KeyspaceSchema("", new SimpleStrategy(1)), TableOptions.Default, new ItemTable("", default)];

        // Leave out the restore marker, which no finished table has. RestoredTableTests in the simulator checks
        // the operations that keep it.
        var values = used.OfType<object>().Concat(defaults).SelectMany(TableProperties.Of).Distinct()
            .Where(static setting => setting.Name != $"{nameof(TableOptions)}.{nameof(TableOptions.Restore)}");
        Assert.DoesNotContain(values.CountBy(static setting => setting.Name), static setting => setting.Value == 1);

        async Task<string[]> OptionLinesAsync(string table) =>
            (await _source.RunAsync($"DESCRIBE TABLE k.{table}"))[0].TrimEnd(';').Split("\n    AND ")[1..];
    }

    /// <summary>Checks that the output of DESCRIBE creates the same tables.</summary>
    private async Task DescribeAsync()
    {
        await using var target = await SampleCluster.StartAsync(PathOf("described"));
        var statements = (await _source.RunAsync("DESCRIBE SCHEMA"))
            .ToLookup(static text => text.Contains("cannot be recreated with CQL", StringComparison.Ordinal));
        foreach (var statement in statements[false])
        {
            await target.RunAsync(statement);
        }

        Assert.Equal(All.Except(OfCql).Count(), statements[true].Count());
        await AssertKeptAsync(target, OfCql, keepsId: false, rows: 0);
    }

    /// <summary>Checks that ALTER and TRUNCATE keep the settings that they do not name.</summary>
    private async Task AlterAndTruncateAsync()
    {
        foreach (var sample in OfCql)
        {
            var (name, usual) = sample.Name == "comment" ? ("gc_grace_seconds", "864000") : ("comment", "''");
            await _source.RunAsync($"ALTER TABLE {sample} WITH {name} = {TableSamples.Options[name]}");
            await _source.RunAsync($"ALTER TABLE {sample} WITH {name} = {usual}");
            await _source.RunAsync($"ALTER TABLE {sample} ADD x {(sample.Name == "counted" ? "counter" : "int")}");
            await _source.RunAsync($"ALTER TABLE {sample} DROP x");
        }

        await AssertKeptAsync(_source, All, keepsId: true);
        foreach (var sample in All)
        {
            var refusal = sample.Statements is null ? ReadOnly : sample.Name == "feed" ? "while its feed is on" : null;
            await RunAsync($"TRUNCATE {sample}", refusal);
            await AssertKeptAsync(_source, [sample], keepsId: true, rows: refusal is null ? 0 : 1);
        }
    }

    /// <summary>Checks that ALTER sets each option as CREATE does.</summary>
    private async Task SetByAlterAsync()
    {
        foreach (var sample in All.Where(static sample => TableSamples.Options.ContainsKey(sample.Name)))
        {
            var (parts, refusal) = (sample.Statements![0].Split(" WITH "), TableOption.Named(sample.Name)?.WhyFixed);
            await _source.RunAsync($"DROP TABLE {sample}");
            refusal = sample.Name == "sweep_expired" ? "would lose their grace period" : refusal;
            await _source.RunAsync(parts[0]);
            await RunAsync($"ALTER TABLE {sample} WITH {parts[1]}", refusal);
            await AssertKeptAsync(_source, refusal is null ? [sample] : [], keepsId: false, rows: 0);
        }
    }

    /// <summary>Checks that undropping a table or a keyspace keeps the settings and the ids.</summary>
    private async Task UndropAsync()
    {
        var keyspaces = All.Select(static sample => sample.Keyspace).Distinct();
        foreach (var name in All.Select(static sample => $"{sample}").Concat(keyspaces))
        {
            var refusal = name is "dynamodb_leaderless" or "dynamodb_leaderless.eventual" ? "protected against deletion" : null;
            await RunAsync($"DROP {(name.Contains('.', StringComparison.Ordinal) ? "TABLE" : "KEYSPACE")} {name}", refusal);
            if (refusal is null)
            {
                await _source.OperateAsync("undrop", new() { ["name"] = name });
            }
        }

        await AssertKeptAsync(_source, All, keepsId: true);
    }

    /// <summary>
    /// Checks that a restore, into another cluster or in place, keeps the settings and assigns new ids. Its notes must name the
    /// tables whose rows expire, and those that get a new feed.
    /// </summary>
    private async Task RestoreAsync()
    {
        await using var target = await SampleCluster.StartAsync(PathOf("restored"));
        var backups = _directory.CreateSubdirectory("backups").FullName;
        await _source.OperateAsync("backup", new() { ["to"] = backups, ["name"] = "one" });
        foreach (var cluster in new[] { target, _source })
        {
            var restore = await cluster.OperateAsync(
                "restore", new() { ["from"] = backups, ["tables"] = new JsonArray(), ["replace"] = cluster == _source });

            await AssertKeptAsync(cluster, All, keepsId: false);
            Assert.Equal(
                [
                    "dynamodb.global has expiry on", "dynamodb_leaderless.agreed has expiry on",
                    "dynamodb_leaderless.eventual has expiry on", "dynamodb_leaderless.regional has expiry on",
                    "g.default_time_to_live has a TTL", "g.max_ttl has a TTL", "k.default_time_to_live has a TTL", "k.max_ttl has a TTL",
                    "dynamodb.global has a new stream", "g.feed has a new feed", "k.feed has a new feed",
                ],
                restore["notes"]!.AsArray().Select(static note => $"{note}".Split(',')[0]));
        }
    }

    /// <summary>Checks that a migration keeps the settings, and names the tables that it cannot copy.</summary>
    private async Task MigrateAsync()
    {
        await using var target = await SampleCluster.StartAsync(PathOf("migrated"));
        await using var output = new StringWriter();
        var time = TimeProvider.System;
        await using var migration = new Migration(
            new MigrateSettings("", null, null, "", [], new Dictionary<string, int>(), null, 2, PathOf("state"), VerifyOnly: false),
            new MigrationLinks(_source.Contact, target.Contact, new Retries(time), new RowRate(null, time)),
            new MigrateOutput(output, isTerminal: false, time),
            time);

        Assert.False(await migration.RunAsync(TestContext.Current.CancellationToken));
        Assert.Contains(": alike\nincomplete: ", output.ToString(), StringComparison.Ordinal);

        var copied = OfCql.Where(static sample => sample.Name != "counted").ToList();
        var named = output.ToString().Split('\n').Select(static line => line.Split(": ")).Where(static parts => parts[0] == "not copied");
        Assert.Equal(All.Except(copied).Select(static sample => $"table {sample}").Order(), named.Select(static parts => parts[1]).Order());
        await AssertKeptAsync(target, copied, keepsId: false);
    }

    private static TableSchema TableOf(SampleCluster cluster, TableSample sample) => cluster.Metadata.Table(sample.Keyspace, sample.Name)!;

    private static async Task<string> SettingsAsync(SampleCluster cluster, TableSample sample)
    {
        var described = await cluster.RunAsync($"DESCRIBE TABLE {sample}");
        var table = TableOf(cluster, sample);
        return TableProperties.Text(
            new object[] { described, cluster.Metadata.Keyspaces[sample.Keyspace], table.Options, table.Indexes.Values });
    }

    private async Task AssertKeptAsync(SampleCluster cluster, IEnumerable<TableSample> samples, bool keepsId, int rows = 1)
    {
        foreach (var sample in samples)
        {
            var (before, after) = (_before[sample], await SettingsAsync(cluster, sample));
            Assert.True(before.Settings == after, $"{sample} was\n{before.Settings}\nand is\n{after}");
            var count = (await cluster.RunAsync($"SELECT * FROM {sample}")).Count;
            Assert.Equal((sample, keepsId, rows), (sample, before.Id == TableOf(cluster, sample).Id, count));
            _before[sample] = before with { Id = TableOf(_source, sample).Id };
        }
    }

    /// <param name="refusal">A part of the error that the statement must get; null if it must succeed.</param>
    private async Task RunAsync(string statement, string? refusal)
    {
        if (refusal is null)
        {
            await _source.RunAsync(statement);
            return;
        }

        var error = await Assert.ThrowsAsync<CqlErrorException>(() => _source.RunAsync(statement));
        Assert.Contains(refusal, error.Message, StringComparison.Ordinal);
    }

    private string PathOf(string name) => Path.Combine(_directory.FullName, name);
}
