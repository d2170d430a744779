using System.Reflection;

namespace Coterie.Clients.Tests;

public sealed class StatementTests(Database database)
{
    private readonly CoterieClient _db = database.Client;

    [Fact]
    public async Task A_TTL_can_be_a_TimeSpan_and_never_becomes_none()
    {
        var (db, table) = (database.Client, await database.TableAsync("(id int PRIMARY KEY, v int)"));
        await db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES (1, 1) USING TTL {TimeSpan.FromDays(2)}");
        await db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES (2, 1) USING TTL {TimeSpan.FromMilliseconds(1)}");

        Assert.InRange(await db.QueryFirstOrDefaultAsync<int>($"SELECT TTL(v) FROM {table} WHERE id = 1"), 86_400, 172_800);
        Assert.DoesNotContain(null, await db.QueryAsync<int?>($"SELECT TTL(v) FROM {table}").ToListAsync());
        await Assert.ThrowsAsync<ConversionException>(
            () => db.ExecuteAsync($"UPDATE {table} USING TTL {TimeSpan.Zero} SET v = 2 WHERE id = 1"));
    }

    [Fact]
    public async Task An_unknown_column_with_capitals_is_quoted()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY)");
        var error = await Assert.ThrowsAsync<InvalidRequestException>(() => database.Client.ExecuteAsync($"SELECT \"Id\" FROM {table}"));
        Assert.Contains("Undefined column name \"Id\" in table", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Parts_keep_their_values_bound_and_in_order()
    {
        const string Hostile = "a', 'b";
        var table = await database.TableAsync("(p int, c text, v int, PRIMARY KEY (p, c))");
        await _db.ExecuteAsync($"INSERT INTO {table} (p, c, v) VALUES ({1}, {CqlStatement.FromText("?", Hostile)}, {2})");
        var filters = CqlStatement.Join($" AND ", $"p = {1}", CqlStatement.If(false, $"v = {9}"), CqlStatement.If(true, $"c = {Hostile}"));
        var qualified = new CqlName(database.Options().Keyspace!, $"{table}".Trim('"'));

        CqlStatement select = $"SELECT v FROM {qualified} WHERE {filters}{CqlStatement.Empty} LIMIT {5}";

        Assert.EndsWith("WHERE p = ? AND c = ? LIMIT ?", select.ToString(), StringComparison.Ordinal);
        Assert.Equal([2], await _db.QueryAsync<int>(select).ToListAsync());
        Assert.Throws<ArgumentException>(() => (CqlStatement)$"{CqlStatement.Batch(select)}");
    }

    [Fact]
    public void A_part_is_not_evaluated_unless_its_condition_holds()
    {
        int? least = null;
        Assert.Equal("", CqlStatement.If(least.HasValue, $"AND v >= {least!.Value}").ToString());
    }

    [Fact]
    public async Task A_name_that_is_passed_as_a_value_gets_advice()
    {
        Assert.SkipUnless(database.IsCoterie, "Cassandra words the error differently");
        var error = await Assert.ThrowsAsync<InvalidRequestException>(() => _db.ExecuteAsync($"SELECT * FROM {"orders"}"));
        Assert.Contains("Use CqlName for a name", error.Message);
    }

    [Fact]
    public async Task FromText_still_pastes_an_interpolated_string_but_is_obsolete_for_it()
    {
#pragma warning disable COTERIE001 // This is the call that the compiler warns of.
        var pasted = CqlStatement.FromText($"{await Task.FromResult(1),2} {255:x} {"a".AsSpan()}{null} {new CqlName("t")} ?", 7);
#pragma warning restore COTERIE001

        Assert.Equal((" 1 ff a \"t\" ?", 7), (pasted.ToString(), pasted.Value(0)));
        var overload = typeof(CqlStatement).GetMethod("FromText", [typeof(PastedText), typeof(ReadOnlySpan<object>)])!;
        Assert.False(overload.GetCustomAttribute<ObsoleteAttribute>()!.IsError);
    }

    [Fact]
    public async Task Time_ids_sort_in_the_order_of_their_creation_and_have_the_bounds_that_the_server_computes()
    {
        var table = await database.TableAsync("(p int, at timeuuid, PRIMARY KEY (p, at))");
        var time = new DateTimeOffset(2020, 2, 3, 4, 5, 6, TimeSpan.FromHours(2)).AddTicks(1_234_567);
        List<Guid> ids = [TimeUuid.New(time), .. Enumerable.Range(0, 200).Select(static _ => TimeUuid.New())];
        await Task.WhenAll(ids.Select(id => _db.ExecuteAsync($"INSERT INTO {table} (p, at) VALUES (1, {id})")));
        var (min, max) = (TimeUuid.Min(time), TimeUuid.Max(time));

        var found = _db.QueryAsync<(Guid, Guid, Guid)>($"""
            SELECT at, minTimeuuid(toTimestamp(at)), maxTimeuuid(toTimestamp(at)) FROM {table} WHERE p = 1 AND at >= {min} AND at <= {max}
            """);

        Assert.Equal([(ids[0], min, max)], await found.ToListAsync());
        Assert.Equal(ids, await _db.QueryAsync<Guid>($"SELECT at FROM {table}").ToListAsync());
        Assert.Equal(time, TimeUuid.TimeOf(ids[0]));
        Assert.Equal(201, await _db.QueryFirstOrDefaultAsync<int>($"""
            SELECT count(*) FROM {table}
            WHERE p = 1 AND at >= {TimeUuid.Min(DateTimeOffset.MinValue)} AND at <= {TimeUuid.Max(DateTimeOffset.MaxValue)}
            """));
        Assert.Throws<ArgumentOutOfRangeException>(() => TimeUuid.New(DateTimeOffset.MinValue));
        Assert.Throws<ArgumentException>(() => TimeUuid.TimeOf(Guid.NewGuid()));
    }
}
