using System.Buffers.Binary;
using Coterie.Cql.Plans;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

/// <summary>Add-wins tables on a complete node. Fault tests are in <c>Coterie.Simulator.Tests/Carts</c>.</summary>
public sealed class AddWinsTests : IAsyncLifetime
{
    private const string AddWins = "WITH conflicts = 'add_wins'";
    private const string Cart =
        $"CREATE TABLE k.cart (customer text, sku text, line uuid, quantity int, PRIMARY KEY (customer, sku, line)) {AddWins}";
    private const string Tag = "00000000-0000-4000-8000-000000000001";
    private const string Row = $"customer = 'ann' AND sku = 'tea' AND line = {Tag}";
    private const string Insert = $"INSERT INTO k.cart (customer, sku, line, quantity) VALUES ('ann', 'tea', {Tag}, 1)";
    private const string Quantities = "SELECT quantity FROM k.cart WHERE customer = 'ann'";

    private TestCluster _cluster = null!;
    private TestClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync();
        _client = await _cluster.ConnectAsync(version: ProtocolVersions.V5);
        await _client.RunAsync(Schema.Keyspace, Schema.Table, Cart);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData($"UPDATE k.cart SET quantity = 2 WHERE {Row}", "UPDATE is not allowed on add-wins table k.cart: a row is inserted once")]
    [InlineData($"DELETE quantity FROM k.cart WHERE {Row}", "Deleting single columns is not allowed")]
    [InlineData("DELETE FROM k.cart WHERE customer = 'ann'", "rows that the caller has not seen")]
    [InlineData("DELETE FROM k.cart WHERE customer = 'ann' AND sku = 'tea'", "rows that the caller has not seen")]
    [InlineData("DELETE FROM k.cart WHERE customer = 'ann' AND sku IN ('tea', 'milk')", "rows that the caller has not seen")]
    [InlineData($"DELETE FROM k.cart WHERE customer = 'ann' AND sku = 'tea' AND line >= {Tag} AND line <= {Tag}", "a partition or a range")]
    [InlineData($"DELETE FROM k.cart WHERE customer = 'ann' AND (sku, line) > ('tea', {Tag})", "a partition or a range")]
    [InlineData("BEGIN BATCH DELETE FROM k.cart WHERE customer = 'ann' APPLY BATCH", "a partition or a range")]
    [InlineData($"{Insert} USING TIMESTAMP 5", "USING TIMESTAMP is not allowed on add-wins table k.cart: its timestamps are constants")]
    [InlineData("INSERT INTO k.cart JSON '{}' USING TIMESTAMP 5", "timestamps are constants")]
    [InlineData($"DELETE FROM k.cart USING TIMESTAMP 5 WHERE {Row}", "timestamps are constants")]
    [InlineData($"BEGIN BATCH USING TIMESTAMP 5 INSERT INTO k.t (id) VALUES (1); {Insert} APPLY BATCH", "A batch with USING TIMESTAMP")]
    [InlineData($"{Insert} IF NOT EXISTS", "A condition is not allowed")]
    [InlineData($"DELETE FROM k.cart WHERE {Row} IF EXISTS", "A condition is not allowed")]
    [InlineData($"BEGIN BATCH INSERT INTO k.t (id) VALUES (1) IF NOT EXISTS; DELETE FROM k.cart WHERE {Row} APPLY BATCH", "tables")]
    [InlineData($"CREATE TABLE k.x (p uuid, c int, PRIMARY KEY (p, c)) {AddWins}", "timeuuid as its last key column, and c is int")]
    [InlineData($"CREATE TABLE k.x (p uuid PRIMARY KEY) {AddWins} AND timestamps = 'server'", "cannot have timestamps = 'server'")]
    [InlineData($"CREATE TABLE k.x (p int, c uuid, s int static, PRIMARY KEY (p, c)) {AddWins}", "cannot have static column s")]
    [InlineData($"CREATE TABLE k.x (p uuid PRIMARY KEY, n counter) {AddWins}", "cannot have counter n")]
    [InlineData($"CREATE TABLE k.x (p uuid PRIMARY KEY, l list<int>) {AddWins}", "Use frozen<list<int>>")]
    [InlineData("CREATE TABLE k.x (p uuid PRIMARY KEY) WITH conflicts = 'remove_wins'", "'last_write_wins' or 'add_wins'")]
    [InlineData("ALTER TABLE k.cart WITH conflicts = 'last_write_wins'", "Cannot alter the option 'conflicts'")]
    [InlineData($"ALTER TABLE k.t {AddWins}", "Cannot alter the option 'conflicts'")]
    [InlineData("ALTER TABLE k.cart WITH timestamps = 'server'", "cannot have timestamps = 'server'")]
    [InlineData("ALTER TABLE k.cart ADD s int static", "cannot have static column s")]
    [InlineData("ALTER TABLE k.cart ADD tags set<text>", "not frozen")]
    [InlineData("ALTER TABLE k.cart ADD n counter", "counter")]
    [InlineData("ALTER KEYSPACE k WITH consistency = 'global'", "it has tables")]
    public async Task What_would_break_the_rule_is_refused_with_the_reason(string statement, string reason)
    {
        await _client.RunAsync(Insert);

        Assert.Contains(reason, (await _client.QueryAsync(statement)).Error().Message, StringComparison.Ordinal);
        Assert.Equal([1], await _client.IntsAsync(Quantities));
    }

    [Fact]
    public async Task A_leader_based_keyspace_and_a_type_that_is_not_frozen_are_refused()
    {
        await _client.RunAsync(
            "CREATE KEYSPACE g WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'global'",
            "CREATE TYPE k.gift (text text)");

        var leaderBased = await _client.QueryAsync($"CREATE TABLE g.x (p uuid PRIMARY KEY) {AddWins}");
        var notFrozen = await _client.QueryAsync("ALTER TABLE k.cart ADD g gift");

        Assert.Contains("needs a leaderless keyspace", leaderBased.Error().Message, StringComparison.Ordinal);
        Assert.Contains("not frozen", notFrozen.Error().Message, StringComparison.Ordinal);
        await _client.RunAsync("ALTER TABLE k.cart ADD g frozen<gift>");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deletion_wins_whatever_the_clocks_say_and_whichever_comes_first(bool isDeletedFirst)
    {
        if (!isDeletedFirst)
        {
            await SendAsync(Insert, timestamp: 9_000);
        }

        await SendAsync($"DELETE FROM k.cart WHERE {Row}", timestamp: -5);
        await SendAsync(Insert, timestamp: long.MaxValue);
        await SendAsync(Adding(2), timestamp: -9_000);

        Assert.Equal([2], await _client.IntsAsync(Quantities));
        Assert.Equal([1], await WriteTimesAsync("SELECT writetime(quantity) FROM k.cart"));
    }

    [Fact]
    public async Task The_tag_may_be_a_timeuuid_or_the_partition_key()
    {
        const string Time = "5b6962dd-3f90-11ee-be56-0242ac120002";
        await _client.RunAsync(
            $"CREATE TABLE k.x (id timeuuid PRIMARY KEY, v int) {AddWins}", $"INSERT INTO k.x (id, v) VALUES ({Time}, 1)");
        await _client.RunAsync("INSERT INTO k.x (id, v) VALUES (now(), 2)", $"DELETE FROM k.x WHERE id IN ({Time})");

        await _client.RunAsync($"INSERT INTO k.x (id, v) VALUES ({Time}, 1)");

        Assert.Equal([2], await _client.IntsAsync("SELECT v FROM k.x"));
    }

    /// <summary>A deletion by a decimal reads first, and finds the spellings 1.0 and 1.00. It must not write a range.</summary>
    [Fact]
    public async Task A_deletion_by_a_decimal_key_removes_only_its_tag()
    {
        await _client.RunAsync(
            $"CREATE TABLE k.x (p int, price decimal, line uuid, v int, PRIMARY KEY (p, price, line)) {AddWins}",
            $"INSERT INTO k.x (p, price, line, v) VALUES (1, 1.00, {Tag}, 1)",
            $"DELETE FROM k.x WHERE p = 1 AND price = 1.0 AND line = {Tag}",
            $"INSERT INTO k.x (p, price, line, v) VALUES (1, 1.00, {Tag}, 1)",
            $"INSERT INTO k.x (p, price, line, v) VALUES (1, 1.0, {TagOf(2)}, 2)");

        Assert.Equal([2], await _client.IntsAsync("SELECT v FROM k.x WHERE p = 1"));
    }

    [Theory]
    [InlineData($"INSERT INTO k.cart (customer, sku, line, quantity) VALUES ('ann', 'tea', {Tag}, null)")]
    [InlineData($$"""INSERT INTO k.cart JSON '{"customer": "ann", "sku": "tea", "line": "{{Tag}}"}'""")]
    [InlineData($$"""INSERT INTO k.cart JSON '{"customer": "ann", "sku": "tea", "line": "{{Tag}}"}' DEFAULT UNSET""")]
    public async Task A_null_or_unset_value_deletes_no_column_and_revives_no_row(string insert)
    {
        await _client.RunAsync(Insert, insert);
        Assert.Equal([1], await _client.IntsAsync(Quantities));

        await _client.RunAsync($"DELETE FROM k.cart WHERE {Row}", insert);
        Assert.Empty((await _client.RunAsync(Quantities)).Rows().Rows);
    }

    [Theory]
    [InlineData(3, 7)]
    [InlineData(7, 3)]
    public async Task Of_two_different_inserts_with_one_tag_the_greater_value_wins_in_any_order(int first, int second)
    {
        await _client.RunAsync(Adding(1, first), Adding(1, second));

        Assert.Equal([7], await _client.IntsAsync(Quantities));
    }

    [Fact]
    public async Task A_retry_extends_a_TTL_and_revives_an_expired_row_but_not_a_deleted_one()
    {
        var now = (int)TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        await SendAsync($"{Insert} USING TTL 100", now: now);
        await SendAsync($"{Insert} USING TTL 100", now: now + 50);
        Assert.Equal((1, 0), (await CountAtAsync(149), await CountAtAsync(151)));

        // An insert without a TTL does not make an expiring row permanent.
        await SendAsync($"{Insert} USING TTL 0", now: now + 200);
        Assert.Equal(0, await CountAtAsync(200));

        await SendAsync($"{Insert} USING TTL 100", now: now + 200);
        Assert.Equal(1, await CountAtAsync(200));

        await _client.RunAsync($"DELETE FROM k.cart WHERE {Row}");
        await SendAsync($"{Insert} USING TTL 1000", now: now + 200);
        Assert.Equal(0, await CountAtAsync(200));

        async Task<int> CountAtAsync(int seconds) => (await SendAsync(Quantities, now: now + seconds)).Rows().Rows.Count;
    }

    [Theory]
    [InlineData(BatchKind.Logged, null)]
    [InlineData(BatchKind.Logged, 77L)]
    [InlineData(BatchKind.Unlogged, null)]
    [InlineData(BatchKind.Unlogged, 77L)]
    public async Task In_a_mixed_batch_each_table_keeps_its_own_timestamps(BatchKind kind, long? timestamp)
    {
        await _client.RunAsync("CREATE TABLE k.s (id int PRIMARY KEY, v int) WITH timestamps = 'server'", Insert);
        const string Stamped = "INSERT INTO k.s (id, v) VALUES (1, 1)";
        await SendBatchAsync(Stamped, Adding(2), $"DELETE FROM k.cart WHERE {Row}", Stamped);
        await SendBatchAsync(Adding(3), Stamped);
        var begin = kind == BatchKind.Logged ? "BEGIN BATCH" : "BEGIN UNLOGGED BATCH";
        await SendAsync($"{begin} {Adding(4)}; INSERT INTO k.t (id, v) VALUES (1, 'v'); {Insert} APPLY BATCH", timestamp);

        Assert.Equal([2, 3, 4], await _client.IntsAsync(Quantities));
        Assert.Equal([1, 1, 1], await WriteTimesAsync("SELECT writetime(quantity) FROM k.cart"));
        Assert.InRange(
            Assert.Single(await WriteTimesAsync("SELECT writetime(v) FROM k.t")), timestamp ?? 1_000_000, timestamp ?? long.MaxValue);

        async Task SendBatchAsync(params string[] statements) => (await _client.AskAsync(Opcode.Batch, Body(w =>
        {
            w.WriteByte((byte)kind);
            w.WriteShort(statements.Length);
            foreach (var statement in statements)
            {
                w.WriteByte(0);
                w.WriteBytes(Text(statement));
                w.WriteShort(0);
            }

            WriteParameters(w, ConsistencyLevel.Quorum, [], timestamp: timestamp, version: ProtocolVersions.V5);
        }))).ExpectVoid();
    }

    [Fact]
    public async Task Batches_that_replace_the_same_row_leave_siblings()
    {
        await _client.RunAsync(Insert);
        foreach (var number in new[] { 2, 3 })
        {
            await _client.RunAsync($"BEGIN BATCH DELETE FROM k.cart WHERE {Row}; {Adding(number)} APPLY BATCH");
        }

        Assert.Equal([2, 3], await _client.IntsAsync(Quantities));
    }

    [Fact]
    public async Task A_column_that_is_dropped_and_added_again_is_empty_and_takes_new_values()
    {
        await _client.RunAsync(Adding(1, 9), "ALTER TABLE k.cart DROP quantity", "ALTER TABLE k.cart ADD quantity int", Adding(2));

        Assert.Equal([null, Int(2)], (await _client.RunAsync(Quantities)).Rows().Rows.Select(static row => row[0]));
    }

    [Fact]
    public async Task TRUNCATE_forgets_rows_and_deletions_and_keeps_the_rule()
    {
        await _client.RunAsync(
            Adding(2), $"DELETE FROM k.cart WHERE {Row}", "TRUNCATE k.cart", "ALTER TABLE k.cart WITH comment = 'new'", Insert);
        Assert.Equal([1], await _client.IntsAsync(Quantities));

        await _client.RunAsync($"DELETE FROM k.cart WHERE {Row}", Insert);
        Assert.Empty(await _client.IntsAsync(Quantities));
    }

    [Fact]
    public async Task An_index_finds_the_rows_that_are_not_deleted()
    {
        await _client.RunAsync(Insert, Adding(2, 1), "CREATE INDEX ON k.cart (quantity)", Adding(3, 1), Adding(4));
        await _client.RunAsync($"DELETE FROM k.cart WHERE {Row}", Insert);

        var found = (await _client.RunAsync("SELECT line FROM k.cart WHERE quantity = 1")).Rows().Rows;

        Assert.Equal([2, 3], found.Select(static row => (int)row[0]![^1]));
    }

    [Theory]
    [InlineData(Quantities, new[] { 100, 200, 300 })]
    [InlineData($"{Quantities} ORDER BY sku DESC", new[] { 300, 200, 100 })]
    [InlineData("SELECT quantity FROM k.cart", new[] { 100, 200, 300 })]
    [InlineData("SELECT sum(quantity) FROM k.cart WHERE customer = 'ann' GROUP BY sku", new[] { 100, 500 })]
    public async Task Pages_and_groups_pass_over_deleted_rows(string select, int[] expected)
    {
        var lines = Enumerable.Range(1, 399).Select(static number => (Number: number, Sku: number < 150 ? "coffee" : "tea")).ToList();
        var gone = lines.Where(static line => line.Number % 100 != 0).Select(static line => $"('{line.Sku}', {TagOf(line.Number)})");
        await _client.RunAsync(
            $"BEGIN BATCH {string.Join("; ", lines.Select(static line => Adding(line.Number, sku: line.Sku)))} APPLY BATCH",
            $"DELETE FROM k.cart WHERE customer = 'ann' AND (sku, line) IN ({string.Join(", ", gone)})");

        // The later rounds use the dead ranges that the first has cached.
        for (var round = 0; round < 3; round++)
        {
            var found = new List<int>();
            byte[]? state = null;
            do
            {
                var page = (await SendAsync(select, pageSize: 1, state: state)).Rows();
                found.AddRange(page.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0])));
                state = page.PagingState;
            }
            while (state is not null);

            Assert.Equal(expected, found);
        }
    }

    [Fact]
    public async Task The_option_is_described_and_is_an_extension_in_the_schema_tables()
    {
        var described = (await _client.RunAsync("DESCRIBE TABLE k.cart")).Rows().Text(0, "create_statement")!;
        var extensions = await _client.RunAsync("SELECT toJson(extensions) AS e FROM system_schema.tables WHERE keyspace_name = 'k'");

        Assert.EndsWith("AND conflicts = 'add_wins';", described, StringComparison.Ordinal);
        Assert.Equal($$"""{"conflicts": "0x{{Convert.ToHexStringLower("add_wins"u8)}}"}""", extensions.Rows().Text(0, "e"));
        Assert.Equal("{}", extensions.Rows().Text(1, "e"));
        await _client.RunAsync("DROP TABLE k.cart", described);
        Assert.True((await _client.QueryAsync($"UPDATE k.cart SET quantity = 2 WHERE {Row}")).IsError);
    }

    private static string TagOf(int number) => $"00000000-0000-4000-8000-{number:x12}";

    private static string Adding(int number, int? quantity = null, string sku = "tea") =>
        $"INSERT INTO k.cart (customer, sku, line, quantity) VALUES ('ann', '{sku}', {TagOf(number)}, {quantity ?? number})";

    private async Task<List<long>> WriteTimesAsync(string select) =>
        [.. (await _client.RunAsync(select)).Rows().Rows.Select(static row => BinaryPrimitives.ReadInt64BigEndian(row[0]))];

    private async Task<Frame> SendAsync(string statement, long? timestamp = null, int? now = null, int pageSize = 0, byte[]? state = null)
    {
        var answer = await _client.AskAsync(Opcode.Query, Body(w =>
        {
            w.WriteBytes(Text(statement));
            WriteParameters(w, ConsistencyLevel.Quorum, [], pageSize, state, timestamp: timestamp, version: ProtocolVersions.V5, now: now);
        }));
        Assert.False(answer.IsError, answer.IsError ? answer.Error().Message : null);
        return answer;
    }
}
