using System.ComponentModel.DataAnnotations.Schema;
using System.Net;
using System.Numerics;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>Each value is compared with a CQL literal in both directions, so a mistake in writing cannot cancel one in reading.</summary>
public sealed class TypeTests(Database database)
{
    private readonly CoterieClient _db = database.Client;

    private enum Colour
    {
        Red = 1,
        Green = 2,
    }

    [Fact]
    public async Task Numbers_map_both_ways()
    {
        await BothWaysAsync("tinyint", "-128", sbyte.MinValue);
        await BothWaysAsync("smallint", "-2", (short)-2);
        await BothWaysAsync("int", "2147483647", int.MaxValue);
        await BothWaysAsync("int", "2", Colour.Green);
        await BothWaysAsync("bigint", "-9223372036854775808", long.MinValue);
        await BothWaysAsync("bigint", "7", 7);
        await BothWaysAsync("varint", "-123456789012345678901234567890", BigInteger.Parse("-123456789012345678901234567890", null));
        await BothWaysAsync("varint", "128", 128L);
        await BothWaysAsync("float", "1.5", 1.5f);
        await BothWaysAsync("double", "-0.1", -0.1);
        await BothWaysAsync("double", "NaN", double.NaN);
        await BothWaysAsync("decimal", "-12.50", -12.50m);
        await BothWaysAsync("decimal", "79228162514264337593543950335", decimal.MaxValue);
        await BothWaysAsync("decimal", "1E+40", new CqlDecimal(1, -40));
    }

    [Fact]
    public async Task Texts_ids_and_times_map_both_ways()
    {
        await BothWaysAsync("text", "'it''s ☕ 𝄞'", "it's ☕ 𝄞");
        await BothWaysAsync("text", "''", "");
        await BothWaysAsync("ascii", "'Red'", Colour.Red);
        await BothWaysAsync("blob", "0x00ff", new byte[] { 0, 255 });
        await BothWaysAsync("boolean", "true", true);
        await BothWaysAsync("uuid", "01234567-89ab-4def-8123-456789abcdef", Guid.Parse("01234567-89ab-4def-8123-456789abcdef"));
        await BothWaysAsync("timeuuid", "50554d6e-29bb-11e5-b345-feff819cdc9f", Guid.Parse("50554d6e-29bb-11e5-b345-feff819cdc9f"));
        await BothWaysAsync("inet", "'2001:db8::1'", IPAddress.Parse("2001:db8::1"));
        await BothWaysAsync("timestamp", "'1969-07-20 20:17:40.123+0000'", new DateTimeOffset(1969, 7, 20, 22, 17, 40, 123, TimeSpan.FromHours(2)));
        await BothWaysAsync("timestamp", "'2030-01-02 00:00:00+0000'", new DateTime(2030, 1, 2, 0, 0, 0, DateTimeKind.Utc));
        await BothWaysAsync("date", "'1969-12-31'", new DateOnly(1969, 12, 31));
        await BothWaysAsync("date", "'1970-01-03'", 2);
        await BothWaysAsync("time", "'23:59:58.1234567'", new TimeOnly(23, 59, 58).Add(new TimeSpan(1_234_567)));
        await BothWaysAsync("duration", "-1y2d3ns", new CqlDuration(-12, -2, -3));
        await BothWaysAsync("duration", "90m", TimeSpan.FromMinutes(90));
        await BothWaysAsync<int?>("int", "null", null);
    }

    [Fact]
    public async Task Collections_tuples_user_types_and_vectors_map_both_ways()
    {
        await BothWaysAsync<int[]>("list<int>", "[3, 1, 3]", [3, 1, 3]);
        await BothWaysAsync<IReadOnlyList<string>>("list<text>", "['b', 'a']", ["b", "a"]);
        await BothWaysAsync<List<int>>("list<int>", "null", []);
        await BothWaysAsync<HashSet<long>>("set<bigint>", "{1, 2}", [2, 1]);
        await BothWaysAsync<IReadOnlySet<string>>("frozen<set<text>>", "{'a'}", new HashSet<string> { "a" });
        await BothWaysAsync("map<text, frozen<list<int>>>", "{'a': [1, 2]}", new Dictionary<string, List<int>> { ["a"] = [1, 2] });
        await BothWaysAsync<(int, string?, double?)>("tuple<int, text, double>", "(1, 'a', null)", (1, "a", null));
        await BothWaysAsync("tuple<int, int, int, int, int, int, int, int, int>", "(1, 2, 3, 4, 5, 6, 7, 8, 9)", (1, 2, 3, 4, 5, 6, 7, 8, 9));
        await BothWaysAsync("frozen<address>", "{street: 'High', zip_code: 7, tags: {'a'}}", new Address("High", 7, ["a"]));
        await BothWaysAsync("frozen<address>", "{street: 'High', zip_code: 7}", Plain.Of("High", 7));
        await BothWaysAsync<Address[]>("list<frozen<address>>", "[{street: 'High', zip_code: 7, tags: {'a'}}]", [new("High", 7, ["a"])]);
        await BothWaysAsync<float[]>("vector<float, 3>", "[1.5, 2, -3]", [1.5f, 2, -3]);
        await BothWaysAsync<string[]>("vector<text, 2>", "['a', 'bc']", ["a", "bc"]);
        await BothWaysAsync<short[]>("vector<smallint, 2>", "[1, 2]", [1, 2]);
        await BothWaysAsync<int[][]>("vector<frozen<list<int>>, 2>", "[[1], [2, 3]]", [[1], [2, 3]]);
        await BothWaysAsync<Address[]>("vector<frozen<address>, 1>", "[{street: 'High', zip_code: 7, tags: {'a'}}]", [new("High", 7, ["a"])]);
    }

    [Fact]
    public async Task A_stored_value_that_does_not_fit_is_an_error_that_names_the_column()
    {
        await UnreadableAsync<decimal>("decimal", "1E+40");
        await UnreadableAsync<decimal>("decimal", "0.12345678901234567890123456789012");
        await UnreadableAsync<decimal>("decimal", "blobAsDecimal(0x8800000001)");
        await UnreadableAsync<DateOnly>("date", "4294967295");
        await UnreadableAsync<DateTimeOffset>("timestamp", "253402300800000");
        await UnreadableAsync<TimeOnly>("time", "'00:00:00.000000001'");
        await UnreadableAsync<TimeSpan>("duration", "1d");
        await UnreadableAsync<int>("bigint", "2147483648");
        await UnreadableAsync<uint>("int", "-1");
        await UnreadableAsync<long>("varint", "9223372036854775808");
        await UnreadableAsync<float>("double", "0.1");
        await UnreadableAsync<int>("int", "null");
        await UnreadableAsync<int>("text", "'1'");
        await UnreadableAsync<Colour>("text", "'Blue'");
        await UnreadableAsync<HashSet<int>>("list<int>", "[1, 1]");
        await UnreadableAsync<byte[]>("list<int>", "[256]");
        await UnreadableAsync<Address>("frozen<address>", "{street: 'High'}");
    }

    [Fact]
    public async Task A_value_that_does_not_fit_its_column_is_an_error_that_names_the_column()
    {
        (string Type, object Value)[] cases =
        [
            ("int", 1L << 31), ("tinyint", 128), ("bigint", ulong.MaxValue), ("int", 1.5), ("int", "1"), ("float", 0.1), ("double", long.MaxValue), ("decimal", 0.1),
            ("text", "\ud800"), ("ascii", "é"), ("text", 1), ("timeuuid", Guid.Empty), ("timestamp", new DateTime(2030, 1, 1)), ("date", DateTimeOffset.UnixEpoch),
            ("list<int>", new int?[] { null }), ("list<text>", "ab"), ("vector<float, 2>", new float[3]), ("tuple<int, int>", (1, 2, 3)),
            ("frozen<address>", new Misspelt { Stret = "High" }), ("frozen<address>", 1), ("inet", IPAddress.Parse("fe80::1%3")),
        ];
        foreach (var same in cases.GroupBy(static one => one.Type, static one => one.Value))
        {
            var table = await database.TableAsync($"(id int PRIMARY KEY, the_value {same.Key})");
            foreach (var value in same)
            {
                var error = await Assert.ThrowsAsync<ConversionException>(() => _db.ExecuteAsync($"INSERT INTO {table} (id, the_value) VALUES (1, {value})", Cancel));
                Assert.Equal("the_value", error.Column);
            }

            Assert.Empty(await _db.QueryAsync<int>($"SELECT id FROM {table}", Cancel).ToListAsync(Cancel));
        }
    }

    [Fact]
    public async Task Rows_map_to_records_classes_tuples_and_dictionaries()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, full_name text, born date, extra list<int>)");
        await _db.ExecuteAsync($"INSERT INTO {table} (id, full_name, born) VALUES (1, 'A', '2000-01-02')", Cancel);
        CqlStatement all = $"SELECT * FROM {table}";
        var born = new DateOnly(2000, 1, 2);

        Assert.Equal(new Person(1, "A") { Born = born }, await _db.QueryFirstOrDefaultAsync<Person>(all, Cancel));
        Assert.Equal(new Point(1), await _db.QueryFirstOrDefaultAsync<Point?>(all, Cancel));
        Assert.Equal("A", (await _db.QueryFirstOrDefaultAsync<Renamed>(all, Cancel))!.Name);
        Assert.Equal((1L, "A"), await _db.QueryFirstOrDefaultAsync<(long, string)>($"SELECT id, full_name FROM {table}", Cancel));
        Assert.Equal(born, (await _db.QueryFirstOrDefaultAsync<Dictionary<string, object?>>(all, Cancel))!["born"]);
        Assert.Null(await _db.QueryFirstOrDefaultAsync<Person>($"SELECT * FROM {table} WHERE id = {2}", Cancel));
        await Assert.ThrowsAsync<ConversionException>(() => _db.QueryFirstOrDefaultAsync<Unsettable>(all, Cancel));
        var missing = await Assert.ThrowsAsync<ConversionException>(() => _db.QueryFirstOrDefaultAsync<Person>($"SELECT id FROM {table}", Cancel));
        Assert.Contains("FullName", missing.Message, StringComparison.Ordinal);
    }

    private async Task BothWaysAsync<T>(string type, string literal, T value)
    {
        var table = await database.TableAsync($"(id int PRIMARY KEY, v {type})");
        await _db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES (1, {CqlStatement.FromText(literal)})", Cancel);
        await _db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES (2, {value})", Cancel);

        var read = await _db.QueryFirstOrDefaultAsync<Row<T>>($"SELECT v FROM {table} WHERE id = 1", Cancel);
        Assert.Equal(value, read!.V);
        Assert.Equal(value, await _db.QueryFirstOrDefaultAsync<T>($"SELECT v FROM {table} WHERE id = 2", Cancel));
        Assert.Single(await _db.QueryAsync<string>($"SELECT JSON v FROM {table}", Cancel).ToHashSetAsync(cancellationToken: Cancel));
    }

    private async Task UnreadableAsync<T>(string type, string literal)
    {
        var table = await database.TableAsync($"(id int PRIMARY KEY, v {type})");
        await _db.ExecuteAsync($"INSERT INTO {table} (id, v) VALUES (1, {CqlStatement.FromText(literal)})", Cancel);
        Assert.Equal("v", (await Assert.ThrowsAsync<ConversionException>(() => _db.QueryFirstOrDefaultAsync<Row<T>>($"SELECT * FROM {table}", Cancel))).Column);
    }

    private sealed record Row<T>(T V);

    private sealed record Address(string Street, int ZipCode, string[] Tags)
    {
        public bool Equals(Address? other) => (Street, ZipCode) == (other?.Street, other?.ZipCode) && Tags.SequenceEqual(other!.Tags);

        public override int GetHashCode() => ZipCode;
    }

    private sealed record Person(int Id, string FullName, string Missing = "default")
    {
        public DateOnly Born { get; init; }
    }

    private sealed record Plain
    {
        public int ZipCode;

        public string? Street { get; private set; }

        public string[]? Tags
        {
            get;
            init => field = value is [] ? null : value;
        }

        public static Plain Of(string street, int zipCode) => new() { Street = street, ZipCode = zipCode };
    }

    private sealed class Unsettable
    {
        public int Id { get; set; }

        public string? FullName { get; }
    }

    private readonly record struct Point(int Id);

    private sealed class Renamed
    {
        [Column("full_name")]
        public string? Name { get; set; }
    }

    private sealed class Misspelt
    {
        public string? Stret { get; set; }

        public int ZipCode { get; set; }
    }
}
