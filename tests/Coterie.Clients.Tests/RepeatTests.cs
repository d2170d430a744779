using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>The server applies a write, and its response is lost. The client may send it again only if that is safe.</summary>
public sealed class RepeatTests(Database database)
{
    private const string Columns = "(id int PRIMARY KEY, v text, u uuid, l list<int>, m map<int, int>)";

    private readonly FaultyLink _link = new();

    [Theory]
    [InlineData("SELECT * FROM {0} WHERE id = ?", true, true)]
    [InlineData("INSERT INTO {0} (id, v) VALUES (?, 'IF now() l[0]') /* IF */", true, true)]
    [InlineData("UPDATE {0} USING TTL 60 SET m[1] = 2, m = m - {3} WHERE id IN (?, 2)", true, true)]
    [InlineData("DELETE FROM {0} WHERE id = ?", true, true)]
    [InlineData("BEGIN BATCH DELETE v FROM {0} WHERE id = ?; UPDATE {0} SET v = 'a' WHERE id = 2; APPLY BATCH", true, true)]
    [InlineData("UPDATE {0} SET l = l + [1] WHERE id = ?", true, false)]
    [InlineData("INSERT INTO {0} (id, l) VALUES (?, [1])", true, false)]
    [InlineData("UPDATE {0} SET \"l\"[0] = 1 WHERE id = ?", false, false)]
    [InlineData("DELETE L [0] FROM {0} WHERE id = ?", false, false)]
    [InlineData("UPDATE {0} SET l -= [1] WHERE id = ?", false, false)]
    [InlineData("INSERT INTO {0} (id, u) VALUES (?, uuid())", false, false)]
    [InlineData("INSERT INTO {0} (id, u) VALUES (?, system.\"now\" /* */ ())", false, false)]
    [InlineData("INSERT INTO {0} (id) VALUES (?) if not exists", false, false)]
    [InlineData("DELETE FROM {0} WHERE id = ? IF v = 'a'", false, false)]
    [InlineData("TRUNCATE {0}", false, false)]
    [InlineData("ALTER TABLE {0} ADD w int", false, false)]
    [InlineData("ALTER TABLE {0} ADD IF NOT EXISTS w int", true, true)]
    [InlineData("CREATE TABLE if not exists {0} (id int PRIMARY KEY)", true, true)]
    [InlineData("ALTER TABLE {0} DROP IF EXISTS v", false, false)]
    public async Task The_statement_decides(string text, bool onCoterie, bool onCassandra)
    {
        var table = await database.TableAsync(Columns);
        await database.Client.ExecuteAsync($"INSERT INTO {table} (id, l) VALUES (1, [5, 6])", Cancel);
        text = text.Replace("{0}", table.ToString(), StringComparison.Ordinal);

        await LoseResponseAsync(CqlStatement.FromText(text, text.Contains('?', StringComparison.Ordinal) ? [1] : []), database.IsCoterie ? onCoterie : onCassandra);

        Assert.InRange((await database.Client.QueryFirstOrDefaultAsync<int[]>($"SELECT l FROM {table} WHERE id = 1", Cancel))?.Length ?? 0, 0, 3);
    }

    [Theory]
    [InlineData("INSERT INTO {0} (id) VALUES (1) IF NOT EXISTS")]
    [InlineData("INSERT INTO {0} (id, u) VALUES (1, uuid())")]
    [InlineData("TRUNCATE {0}")]
    public async Task Any_statement_is_repeated_after_IsBootstrapping(string text)
    {
        var table = await database.TableAsync(Columns);
        await using var db = _link.Connect(database.Options());
        _link.ReplaceNext(static frame => [frame[0], 0, frame[2], frame[3], (byte)Protocol.Opcode.Error, 0, 0, 0, 6, 0, 0, 0x10, 2, 0, 0]);

        await db.ExecuteAsync(CqlStatement.FromText(text.Replace("{0}", table.ToString(), StringComparison.Ordinal), []), Cancel);

        Assert.InRange(_link.Requests, 2, 3);
    }

    [Fact]
    public async Task Writes_to_tables_that_ignore_the_timestamp_are_repeated_only_if_the_caller_allows_it()
    {
        Assert.SkipUnless(database.IsCoterie, "Cassandra has no such tables");
        var (plain, stamped) = (await database.TableAsync(Columns), await database.TableAsync($"{Columns} WITH timestamps = 'server'"));
        await database.Client.ExecuteAsync($$"""CREATE KEYSPACE IF NOT EXISTS led WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'global'""", Cancel);
        await database.Client.ExecuteAsync($"CREATE TABLE IF NOT EXISTS led.t (id int PRIMARY KEY)", Cancel);

        await LoseResponseAsync($"INSERT INTO {stamped} (id) VALUES ({1})", isRepeated: false);
        await LoseResponseAsync($"INSERT INTO LED . \"t\" (id) VALUES (1)", isRepeated: false);
        await LoseResponseAsync(CqlStatement.UnloggedBatch($"DELETE FROM {plain} WHERE id = {1}", $"DELETE FROM {plain} WHERE id = 2"), isRepeated: true);
        await LoseResponseAsync($"INSERT INTO led.t (id) VALUES ({1})", isRepeated: true, new() { SafeToRepeat = true });
        await LoseResponseAsync($"INSERT INTO {plain} (id) VALUES ({1})", isRepeated: false, new() { SafeToRepeat = false });
    }

    [Fact]
    public async Task An_increment_of_one_partition_is_repeated_with_its_id_and_counts_once()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, n counter)");
        await LoseResponseAsync($"DELETE FROM {table} WHERE id = {9}", isRepeated: false);
        await LoseResponseAsync($"UPDATE {table} SET n = n + {1} WHERE id = {1}", database.IsCoterie);
        await LoseResponseAsync($"UPDATE {table} SET n += 10 WHERE id = 1", database.IsCoterie);
        await LoseResponseAsync($"UPDATE {table} SET n = n -100 WHERE id = {1}", database.IsCoterie);
        await LoseResponseAsync(CqlStatement.Batch($"UPDATE {table} SET n = n + 1000 WHERE id = {1}", $"UPDATE {table} SET n = n + 1000 WHERE id = {1}"), database.IsCoterie);
        await LoseResponseAsync($"UPDATE {table} SET n = n + 10000 WHERE id IN ({1}, {2})", isRepeated: false);

        Assert.Equal(11_911, await database.Client.QueryFirstOrDefaultAsync<long>($"SELECT n FROM {table} WHERE id = 1", Cancel));
    }

    [Fact]
    public async Task A_row_that_is_full_of_ids_goes_on_without_ids_and_without_retries()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, n counter)");
        await Parallel.ForAsync(0, 1_200, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, cancel) =>
            await database.Client.ExecuteAsync($"UPDATE {table} SET n = n + 1 WHERE id = {1}", cancel));

        await using var db = _link.Connect(database.Options());
        var other = await database.TableAsync("(id int PRIMARY KEY, n counter)");
        await db.ExecuteAsync(CqlStatement.Batch($"UPDATE {other} SET n = n + 1 WHERE id = {1}", $"UPDATE {table} SET n = n + 1 WHERE id = {1}"), Cancel);
        await db.ExecuteAsync($"UPDATE {table} SET n = n + {1} WHERE id = {1}", Cancel);
        _link.ReplaceNext(static _ => null);
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => db.ExecuteAsync($"UPDATE {table} SET n = n + 1 WHERE id = {1}", Cancel));

        Assert.Equal(1_203, await database.Client.QueryFirstOrDefaultAsync<long>($"SELECT n FROM {table} WHERE id = 1", Cancel));
    }

    [Fact]
    public async Task A_repeated_write_keeps_its_timestamp_and_so_loses_against_a_later_one()
    {
        var table = await database.TableAsync(Columns);
        await using var db = _link.Connect(database.Options());
        _link.ReplaceNext(_ =>
        {
            database.Client.ExecuteAsync($"UPDATE {table} SET v = 'later' WHERE id = 1", CancellationToken.None).GetAwaiter().GetResult();
            return null;
        });

        await db.ExecuteAsync($"UPDATE {table} SET v = {"sooner"} WHERE id = 1", Cancel);

        Assert.Equal((2, "later"), (_link.Requests, await database.Client.QueryFirstOrDefaultAsync<string>($"SELECT v FROM {table}", Cancel)));
    }

    private async Task LoseResponseAsync(CqlStatement statement, bool isRepeated, RequestOptions? options = null)
    {
        await using var db = _link.Connect(database.Options());
        _link.ReplaceNext(static _ => null);
        var error = await Record.ExceptionAsync(() => db.ExecuteAsync(statement, options ?? new(), Cancel));
        Assert.True(isRepeated ? error is null : error is UnknownOutcomeException, $"{statement}: {error}");
        Assert.Equal(isRepeated, _link.Requests > 1);
    }
}
