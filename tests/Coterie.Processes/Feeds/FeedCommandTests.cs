using System.Diagnostics;
using System.Text.Json;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Feeds;

/// <summary><c>coterie feed</c>, with real signals and pipes.</summary>
public sealed class FeedCommandTests(SharedCluster shared)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Contact => shared.Cluster.ContactPoints[0].ToString();

    [Fact]
    [Quick]
    public async Task It_prints_new_changes_until_it_is_interrupted()
    {
        await CreateAsync("followed");
        await using var feed = CoterieProcess.Start("feed", "shared.followed", "--contact", Contact);
        try
        {
            await feed.LineAsync("Following shared.followed from now");
            await shared.Cluster.ExecuteAsync("UPDATE shared.followed USING TIMESTAMP 7 SET v = 'two\nlines' WHERE id = 2", Cancel);
            Assert.Equal(@"0:2 update id=2 v=two\nlines feed_timestamp=7", await feed.LineAsync("id=2"));
        }
        finally
        {
            feed.Signal(PosixSignalNumber.Interrupt);
        }

        Assert.Equal(0, await feed.ExitAsync());
        Assert.DoesNotContain(feed.Lines, static line => line.Contains("id=1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task It_prints_old_records_as_json_until_its_pipe_is_closed()
    {
        await CreateAsync("piped");
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using var feed = Process.Start(CoterieCommand.StartInfo(CoterieCommand.Path, ["feed", "shared.\"piped\"", "--json", "--from-oldest", "--contact", Contact]))!;
        try
        {
            var record = JsonElement.Parse((await feed.StandardOutput.ReadLineAsync(limit.Token))!);
            Assert.Equal("1 insert tea", $"{record.GetProperty("feed_seq")} {record.GetProperty("feed_op")} {record.GetProperty("v")}");
            feed.StandardOutput.Close();

            // A process that another test is starting may hold the pipe open for a moment, so one record may not be enough.
            while (!feed.HasExited)
            {
                await shared.Cluster.ExecuteAsync("DELETE FROM shared.piped WHERE id = 1", limit.Token);
                await Task.Delay(Until.Pause, limit.Token);
            }

            Assert.Equal((0, "Following shared.piped from its oldest record\n"), (feed.ExitCode, await feed.StandardError.ReadToEndAsync(limit.Token)));
        }
        finally
        {
            feed.Kill();
        }
    }

    [Fact]
    public async Task A_table_without_a_feed_is_a_failure_with_advice()
    {
        var result = await CoterieCommand.RunAsync("feed", "shared.ready", "--contact", Contact);
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains("ALTER TABLE shared.ready WITH feed", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_break_is_a_failure_after_the_earlier_records()
    {
        await CreateAsync("broken");
        await shared.Cluster.ExecuteAsync("ALTER TABLE shared.broken WITH feed = {}", Cancel);
        await shared.Cluster.ExecuteAsync("ALTER TABLE shared.broken WITH feed = {'shards': 1}", Cancel);

        var result = await CoterieCommand.RunAsync("feed", "shared.broken", "--from-oldest", "--contact", Contact);

        Assert.Equal((1, "0:1 insert"), (result.ExitCode, result.Output[..10]));
        Assert.Contains("Feed cursor 1 of shared.broken, shard 0, is at a break", result.Error, StringComparison.Ordinal);
    }

    /// <summary>Creates a table whose feed has one record.</summary>
    private async Task CreateAsync(string table)
    {
        await shared.Cluster.ExecuteAsync($"CREATE TABLE shared.{table} (id int PRIMARY KEY, v text) WITH feed = {{'shards': 1}}", Cancel);
        await shared.Cluster.ExecuteAsync($"INSERT INTO shared.{table} (id, v) VALUES (1, 'tea')", Cancel);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        await new Clients.Feeds.FeedReader<object>(shared.Cluster.Client, table, "shared").FollowAsync(0, 0, limit.Token).FirstAsync();
    }
}
