using System.Text.Json;
using Coterie.Clients.Mapping;
using Coterie.Protocol;

namespace Coterie.Clients.Tests;

/// <summary>Converters, and the errors for rows that do not fit.</summary>
public sealed class MappingTests(Database database)
{
    private readonly CoterieClient _db = database.Client;

    static MappingTests()
    {
        CqlConverters.Add<Id, int>(static id => id.Value, static value => value < 0 ? throw new FormatException("negative") : new(value));
        CqlConverters.Add<Money, (decimal, string)>(static money => (money.Amount, money.Unit), static pair => new(pair.Item1, pair.Item2));
        CqlConverters.AddJson<Address>(JsonSerializerOptions.Default);
        CqlConverters.AddJson<Balance>(JsonSerializerOptions.Default);
    }

    /// <summary>The address is stored as JSON in the text column, but field by field in the user-defined type.</summary>
    [Fact]
    public async Task Converters_apply_wherever_their_stored_type_fits()
    {
        var table = await database.TableAsync(
            "(id int PRIMARY KEY, parent int, prices map<int, frozen<tuple<decimal, text>>>, doc text, home frozen<address>)");
        var (id, address) = (new Id(1), new Address("High Street"));
        var prices = new Dictionary<Id, Money> { [new(2)] = new(3.5m, "EUR") };
        await _db.ExecuteAsync($"INSERT INTO {table} (id, prices, doc, home) VALUES ({id}, {prices}, {address}, {address})");

        var row = await _db.QueryFirstOrDefaultAsync<Row>($"SELECT * FROM {table} WHERE id IN {new[] { id }}");

        Assert.Equal(prices, row!.Prices);
        Assert.Equal(new Row(id, null, row.Prices, address, address with { Tags = row.Home.Tags }), row);
        Assert.Equal(address, await _db.QueryFirstOrDefaultAsync<Address>($"SELECT doc FROM {table}"));
        Assert.Equal(
            """{"Street":"High Street","ZipCode":null,"Tags":null,"Floor":null}""",
            await _db.QueryFirstOrDefaultAsync<string>($"SELECT doc FROM {table}"));
        Assert.Throws<ArgumentException>(static () => CqlConverters.Add<string, string>(static text => text, static text => text));
    }

    [Fact]
    public async Task A_type_that_would_lose_a_value_is_not_written()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, doc text, home frozen<address>)");

        Assert.Contains("no member for the field zip_code", await RefusalAsync($"home = {new OldAddress("a")}"), StringComparison.Ordinal);
        Assert.Contains("has no field Floor", await RefusalAsync($"home = {new Address("a", Floor: "2")}"), StringComparison.Ordinal);
        Assert.Contains("another value", await RefusalAsync($"doc = {new Balance(5)}"), StringComparison.Ordinal);

        async Task<string> RefusalAsync(CqlStatement set) =>
            (await Assert.ThrowsAsync<ConversionException>(() => _db.ExecuteAsync($"UPDATE {table} SET {set} WHERE id = 1"))).Message;
    }

    /// <summary>The converters are called directly, because registering them would affect the whole process.</summary>
    [Fact]
    public void A_converter_to_long_applies_to_all_integer_columns_but_not_to_timestamps()
    {
        var seconds = new Converter(typeof(DateTimeOffset), typeof(long), static _ => 1L, static _ => DateTimeOffset.UnixEpoch);
        var cents = new Converter(typeof(decimal), typeof(long), static _ => 1999L, static _ => 19.99m);

        Assert.Equal(1999L, cents.Write(new WireType(WireTypeId.Int, null, null, null), 19.99m));
        Assert.Equal(1L, seconds.Write(new WireType(WireTypeId.Bigint, null, null, null), DateTimeOffset.MaxValue));
        Assert.Equal(DateTimeOffset.MaxValue, seconds.Write(new WireType(WireTypeId.Timestamp, null, null, null), DateTimeOffset.MaxValue));
    }

    [Fact]
    public async Task An_error_names_the_column_its_type_and_the_member()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, total double, tags list<text>)");
        await _db.ExecuteAsync($"INSERT INTO {table} (id, total) VALUES (-1, 2)");

        Assert.Equal("Column id: The converter for Id failed: negative", await ErrorAsync<Id>($"id"));
        Assert.Equal("Column id: A value of type int cannot be read as Guid", await ErrorAsync<Guid>($"id"));
        Assert.Equal("Column total: A value of type double cannot be read as decimal (Order.Total)", await ErrorAsync<Order>($"*"));
        Assert.Equal("Column id: There is no value for the required member Total of Order", await ErrorAsync<Order>($"id"));
        Assert.Equal("Column tags: Order has no member for tags (list<text>); its members are Id, Total", await ErrorAsync<Order>($"tags"));
        Assert.Contains("list<text> cannot be read as HashSet<string>", await ErrorAsync<HashSet<string>>($"tags"));
        Assert.Contains("2 columns cannot be read as one int", await ErrorAsync<int>($"id, total"));

        async Task<string> ErrorAsync<T>(CqlStatement columns) => (await Assert.ThrowsAsync<ConversionException>(
            () => _db.QueryFirstOrDefaultAsync<T>($"SELECT {columns} FROM {table}"))).Message;
    }

    private readonly record struct Id(int Value);

    private sealed record Money(decimal Amount, string Unit);

    private sealed record Address(string Street, int? ZipCode = null, string[]? Tags = null, string? Floor = null);

    private sealed record OldAddress(string Street);

    private sealed class Balance(int amount)
    {
        public Balance()
            : this(0)
        {
        }

        public int Amount { get; private set; } = amount;
    }

    private sealed record Row(Id Id, Id? Parent, Dictionary<Id, Money> Prices, Address Doc, Address Home);

    private sealed class Order
    {
        public int Id { get; init; }

        public required decimal Total { get; init; }
    }
}
