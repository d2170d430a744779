using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Coterie.Clients.Cql;
using Coterie.Clients.Requests;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

public sealed class RequestTests(Database database)
{
    private readonly CoterieClient _db = database.Client;

    [Theory]
    [InlineData("SELECT * FROM t")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY)")]
    public async Task A_statement_that_needs_a_missing_default_keyspace_names_it(string statement)
    {
        var options = database.Options();
        options.Keyspace = "absent";
        await using var db = new CoterieClient(options);

        var error = await Assert.ThrowsAsync<InvalidRequestException>(() => db.ExecuteAsync(CqlStatement.FromText(statement), Cancel));

        Assert.Contains("absent", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Interpolated_values_and_names_cannot_inject_CQL()
    {
        var table = await database.TableAsync("(id text PRIMARY KEY, v text)");
        var hostile = "x'); TRUNCATE t; --";
        CqlStatement insert = $"INSERT INTO {table} (id, v) VALUES ({hostile}, {null})";
        await _db.ExecuteAsync(insert, Cancel);

        Assert.EndsWith("VALUES (?, ?)", insert.ToString(), StringComparison.Ordinal);
        Assert.Equal(hostile, await _db.QueryFirstOrDefaultAsync<string>($"SELECT id FROM {table}", Cancel));
        await Assert.ThrowsAsync<InvalidRequestException>(() => _db.ExecuteAsync($"SELECT {new CqlName("id\", \"v")} FROM {table}", Cancel));
        var quoted = await Assert.ThrowsAsync<InvalidRequestException>(() => _db.ExecuteAsync($"DELETE FROM {table} WHERE id = '{hostile}'", Cancel));
        Assert.Contains("inside quotes", quoted.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wrong_requests_are_told_apart_from_unavailable_replicas()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY)");
        Assert.Equal(CqlErrorException.Syntax, (await Assert.ThrowsAsync<InvalidRequestException>(() => _db.ExecuteAsync($"SELEC {1}", Cancel))).ServerError!.Code);
        await Assert.ThrowsAsync<InvalidRequestException>(() => _db.ExecuteAsync($"USE system", Cancel));
        await Assert.ThrowsAsync<InvalidRequestException>(() => _db.ExecuteAsync($"SELECT * FROM {table} WHERE id = ?", Cancel));

        var options = database.Options();
        options.MaxAttempts = 2;
        await using var db = new CoterieClient(options);
        var refused = await Assert.ThrowsAsync<NotAppliedException>(() => db.ExecuteAsync($"INSERT INTO {table} (id) VALUES ({1})", new() { Consistency = Consistency.Two }, Cancel));
        Assert.Equal("Unavailable", refused.ServerError!.CodeName);
    }

    [Fact]
    public async Task A_conditional_write_returns_whether_it_was_applied_and_the_current_row()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, owner text, since int)");
        Assert.True(await ClaimAsync("first") is { Applied: true, Current: null });
        Assert.True(await ClaimAsync("second") is { Applied: false, Current: (1, "first", 5) });
        Assert.True(await _db.ExecuteIfAsync<Claim>($"DELETE FROM {table} WHERE id = 1 IF owner = {"x"}", Cancel) is { Applied: false, Current: (0, "first", 0) });
        Assert.True(await _db.ExecuteIfAsync<string>($"DELETE FROM {table} WHERE id = 1 IF owner = {"x"}", Cancel) is { Current: "first" });
        Assert.True(await _db.ExecuteIfAsync<Claim>($"DELETE FROM {table} WHERE id = {2} IF EXISTS", Cancel) is { Applied: false, Current: null });
        var misfit = await _db.ExecuteIfAsync<Guid>($"DELETE FROM {table} WHERE id = 1 IF owner = {"x"}", Cancel);
        Assert.False(misfit.Applied);
        Assert.Throws<ConversionException>(() => misfit.Current);
        await Assert.ThrowsAsync<InvalidRequestException>(() => _db.QueryFirstOrDefaultAsync<bool>($"DELETE FROM {table} WHERE id = 1 IF EXISTS", Cancel));
        Assert.False((await _db.ExecuteAsync(CqlStatement.Batch($"DELETE FROM {table} WHERE id = {1} IF owner = 'x'"), Cancel)).Applied);

        Task<ConditionalResult<Claim>> ClaimAsync(string owner) => _db.ExecuteIfAsync<Claim>($"INSERT INTO {table} (id, owner, since) VALUES (1, {owner}, 5) IF NOT EXISTS", Cancel);
    }

    [Fact]
    public async Task Batches_mix_statements_and_count()
    {
        var (table, counters) = (await database.TableAsync("(id int PRIMARY KEY, v text)"), await database.TableAsync("(id int PRIMARY KEY, n counter)"));
        await _db.ExecuteAsync(CqlStatement.Batch($"INSERT INTO {table} (id, v) VALUES ({1}, {"a"})", $"INSERT INTO {table} (id, v) VALUES (2, 'b')"), Cancel);
        await _db.ExecuteAsync(CqlStatement.UnloggedBatch($"UPDATE {table} SET v = {CqlStatement.Unset} WHERE id = 1", $"UPDATE {table} SET v = {null} WHERE id = 2"), Cancel);
        await _db.ExecuteAsync(CqlStatement.Batch($"UPDATE {counters} SET n = n + {5} WHERE id = {1}", $"UPDATE {counters} SET n = n - 2 WHERE id = {1}"), Cancel);

        Assert.Equal([(1, "a"), (2, null)], await _db.QueryAsync<(int, string?)>($"SELECT id, v FROM {table} WHERE id IN {Enumerable.Range(1, 2)}", Cancel).ToListAsync(Cancel));
        Assert.Equal(3, await _db.QueryFirstOrDefaultAsync<long>($"SELECT n FROM {counters}", Cancel));
    }

    [Fact]
    public async Task Pages_are_enumerated_or_fetched_by_token_from_any_client()
    {
        var table = await database.TableAsync("(p int, c int, PRIMARY KEY (p, c))");
        await Task.WhenAll(Enumerable.Range(0, 25).Select(c => _db.ExecuteAsync($"INSERT INTO {table} (p, c) VALUES (1, {c})", Cancel)));
        CqlStatement query = $"SELECT c FROM {table} WHERE p = {1}";
        var ten = new RequestOptions { PageSize = 10 };
        Assert.Equal(Enumerable.Range(0, 25), await _db.QueryAsync<int>(query, ten, Cancel).ToListAsync(Cancel));

        var first = await _db.QueryPageAsync<int>(query, null, ten, Cancel);
        await using var other = new CoterieClient(database.Options());
        Assert.Equal(Enumerable.Range(10, 15), (await other.QueryPageAsync<int>(query, first.NextToken, Cancel) is { NextToken: null } last ? last.Rows : []));
        await Assert.ThrowsAsync<InvalidRequestException>(() => other.QueryPageAsync<int>(query, "not a token!", Cancel));

        using var cancel = new CancellationTokenSource();
        await using var rows = _db.QueryAsync<int>(query, ten, Cancel).GetAsyncEnumerator(cancel.Token);
        Assert.True(await rows.MoveNextAsync());
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await rows.MoveNextAsync());
    }

    [Fact]
    public async Task Statements_follow_schema_changes_of_other_clients()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, v int)");
        await using var db = new CoterieClient(database.Options());
        await db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES ({1}, {7})", Cancel);
        Assert.Equal([1, 7], await ReadAsync());

        await _db.ExecuteAsync($"DROP TABLE {table}", Cancel);
        await _db.ExecuteAsync($"CREATE TABLE {table} (id int PRIMARY KEY, a text, v float)", Cancel);
        await db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES ({1}, {7})", Cancel);

        Assert.Equal([1, null, 7f], await ReadAsync());

        async Task<object?[]> ReadAsync() => (await db.QueryFirstOrDefaultAsync<object?[]>($"SELECT * FROM {table} WHERE id = {1}", Cancel))!;
    }

    [Fact]
    public void The_statement_cache_is_bounded_and_keeps_what_is_in_use()
    {
        var cache = new StatementCache(new());
        var used = cache.Of($"SELECT {1}");
        for (var i = 0; i < 3 * StatementCache.StatementsMax; i++)
        {
            cache.Of(CqlStatement.FromText("SELECT " + i));
            Assert.Same(used, cache.Of($"SELECT {i}"));
            Assert.InRange(cache.Count, 2, StatementCache.StatementsMax);
        }
    }

    [Fact]
    public async Task Large_values_and_more_requests_than_permits_pass_with_LZ4()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, v text)");
        var options = database.Options();
        (options.Lz4, options.MaxRequests) = (true, 3);
        await using var db = new CoterieClient(options);
        await Parallel.ForAsync(0, 40, new ParallelOptions { MaxDegreeOfParallelism = 40 }, async (id, cancel) =>
        {
            var value = string.Concat(Enumerable.Range(0, id * id * 40));
            await db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES ({id}, {value})", cancel);
            Assert.Equal(value, await db.QueryFirstOrDefaultAsync<string>($"SELECT v FROM {table} WHERE id = {id}", cancel));
        });

        var large = await Assert.ThrowsAsync<InvalidRequestException>(() => db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES (1, {new string('x', 17 << 20)})", Cancel));
        Assert.Contains("the limit is", large.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_has_a_span_and_a_duration_without_its_values()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, v text)");
        var name = table.ToString().Trim('"');
        var (spans, durations) = (new ConcurrentQueue<Activity>(), new ConcurrentQueue<Dictionary<string, object?>>());
        using var tracing = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == CoterieClient.TelemetryName,
            Sample = (ref start) => start.Tags!.Contains(new("db.collection.name", name))
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        using var metrics = new MeterListener { InstrumentPublished = static (one, listener) => listener.EnableMeasurementEvents(one) };
        metrics.SetMeasurementEventCallback<double>((one, _, tags, _) => durations.Enqueue(new(tags.ToArray()) { ["name"] = one.Name }));
        ActivitySource.AddActivityListener(tracing);
        metrics.Start();

        await _db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES ({1}, 'secret') /* secret */", Cancel);
        await Assert.ThrowsAsync<InvalidRequestException>(() => _db.ExecuteAsync($"SELECT nothing FROM {table}", Cancel));

        var own = spans.Where(span => name.Equals(span.GetTagItem("db.collection.name"))).ToList();
        Assert.Equal([(ActivityKind.Client, ActivityStatusCode.Unset), (ActivityKind.Client, ActivityStatusCode.Error)], own.Select(static span => (span.Kind, span.Status)));
        Assert.Equal($"INSERT INTO {table} (id, v) VALUES (?, ?)  ", own[0].GetTagItem("db.query.text"));
        Assert.Equal("local_quorum", own[0].GetTagItem("cassandra.consistency.level"));
        Assert.Equal(database.IsCoterie ? "coterie" : "cassandra", own[0].GetTagItem("db.system.name"));
        Assert.Equal(
            [("db.client.operation.duration", "INSERT", null), ("db.client.operation.duration", "SELECT", "8704")],
            durations.Where(tags => name.Equals(tags.GetValueOrDefault("db.collection.name")))
                .Select(static tags => ((string?)tags["name"], (string?)tags["db.operation.name"], (string?)tags.GetValueOrDefault("db.response.status_code"))));
    }

    [Theory]
    [InlineData("Contact Points=a;Colour=red", "colour")]
    [InlineData("Contact Points=a;Port=x", "port")]
    [InlineData("Contact Points=a;Consistency=7", "consistency")]
    [InlineData("Contact Points=a;Timeout=0", "Timeout")]
    [InlineData("Port=9042", "ContactPoints")]
    public void A_wrong_connection_string_names_its_key(string text, string key) =>
        Assert.Contains(key, Assert.ThrowsAny<ArgumentException>(() => new CoterieClient(text)).Message, StringComparison.Ordinal);

    private sealed record Claim(int Id, string Owner, int Since);
}
