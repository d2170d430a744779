using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

/// <summary>Tests what is stored of an event and how it is read: its type, its former shapes and its metadata.</summary>
public sealed class EventContentTests(Database database) : EventFixture(database, isLeaderBased: false)
{
    private interface IBare;

    [Fact]
    public async Task An_append_that_would_lose_an_event_is_refused()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => Store.AppendAsync("a", [new Paid(1), null!]));
        await Assert.ThrowsAsync<ArgumentException>(() => Store.AppendAsync("a", [new Paid(1)], id: Guid.Empty));
        await Assert.ThrowsAsync<ArgumentException>(() => Store.ExecuteAsync("a", Balance, _ => [new Paid(1)], Guid.Empty));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync<IBare>(new Credit(1)));
        var error = await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync<Unnamed>(new Credit(1)));

        Assert.Contains("JsonDerivedType(typeof(Credit)", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, await Store.VersionAsync("a"));
    }

    [Fact]
    public async Task An_event_whose_members_would_lose_their_content_is_refused()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Holder<Unnamed>(new Credit(1))));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Holder<Unnamed[]>([new Unnamed(), new Credit(1)])));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Dictionary<int, Unnamed> { [1] = new Credit(1) }));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Holder<(int, int)?>((1, 2))));

        await AppendAsync(new Holder<AccountEvent?[]>([new Paid(1), new Closed(), null]));
        await AppendAsync(new Holder<KeyValuePair<int, Guid?>?>(new(1, Guid.Empty)));
        Assert.Equal(3, await AppendAsync(new Holder<object>(new Credit(1))));
    }

    [Fact]
    public async Task An_event_with_a_value_in_a_field_that_is_not_stored_is_refused()
    {
        var error = await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Fields { Lost = 1 }));
        Assert.Contains("Fields.Lost", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Holder<Fields[]>([new Fields { Lost = 1 }])));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Fields { Items = { 1 } }));

        Assert.Equal(1, await AppendAsync(new Fields { Included = 1, Ignored = 1 }));
    }

    [Fact]
    public void A_filter_for_a_concrete_base_type_takes_its_events_although_they_have_no_name()
    {
        var codec = new EventCodec<Order>(JsonOf<Order>(), null, null);
        EventRow[] rows = [RowOf(new Order()), RowOf(new RushOrder())];

        Assert.Equal(rows, Array.FindAll(rows, codec.FilterOf([typeof(Order)])));
        Assert.Equal([rows[1]], Array.FindAll(rows, codec.FilterOf([typeof(RushOrder)])));

        EventRow RowOf(Order order) => new("a", 1, null, null, codec.Serialize(order));
    }

    [Fact]
    public async Task An_event_that_would_be_read_with_other_values_is_refused()
    {
        var error = await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Holder<Guarded>(Guarded.Of(shown: 5))));
        Assert.Contains("$.Value.Shown", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(Guarded.Of(hidden: 5)));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(Guarded.Of(inner: 5)));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Lines { All = { 1 } }));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Stamped("a")));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new Stack<int>([1, 2])));
        await Assert.ThrowsAsync<ArgumentException>(() => AppendAsync(new NotedList { Note = "lost" }));

        var shared = Guarded.Of(included: 5);
        await AppendAsync(new Holder<Guarded[]>([shared, shared, Guarded.Of(included: 6)]));
        await AppendAsync(new HashSet<string>(["a"], StringComparer.OrdinalIgnoreCase));
        Assert.Equal(3, await AppendAsync(new NotedList { 1 }));
    }

    [Theory]
    [InlineData("""{"Name":"ann","New":0,"Seats":5}""", """{"Name":"***","New":0,"Seats":5}""")]
    [InlineData("""{"name":"ann","price":1.50}""", """{"name":"***","price":1.50}""")]
    [InlineData("""{"Name":"ann","Tags":["a","a",""]}""", """{"Name":"***","Tags":["a","a",""]}""")]
    [InlineData("""{"Name":"***","Order":{"Card":4,"$type":"rush"}}""", """{"Name":"***","Order":{}}""")]
    [InlineData(
        """{"Name":"***","Parts":[{"Name":"gone","n":1},{"Name":"kept","n":2}]}""", """{"Name":"***","Parts":[{"Name":"kept","n":2}]}""")]
    [InlineData(
        """{"Name":"***","Parts":[{"Name":"ann","n":1},{"Name":"***","n":2}]}""",
        """{"Name":"***","Parts":[{"Name":"***","n":1},{"Name":"***","n":2}]}""")]
    public void Masking_changes_only_what_its_function_changes(string stored, string expected)
    {
        var options = new JsonSerializerOptions(JsonSerializerOptions.Default) { PropertyNameCaseInsensitive = true };
        options.MakeReadOnly();
        var codec = new EventCodec<Stamped>(options.GetTypeInfo<Stamped>(), null, null);
        var row = new EventRow("a", 1, Guid.Empty, DateTimeOffset.MinValue, stored)
        {
            EventMetadata = """{"correlationId":7,"tenant":"n"}""",
        };

        var masked = codec.Mask(row, Mask);

        Assert.Equal((expected, """{"tenant":"n","causationId":"c"}"""), (masked.Data, masked.EventMetadata));
        Assert.Equal(masked, codec.Mask(masked, Mask));

        static StoredEvent<Stamped> Mask(StoredEvent<Stamped> one) => one with
        {
            Data = one.Data with
            {
                Name = "***",
                Order = one.Data.Order is null ? null : new Order(),
                Parts = one.Data.Parts?.Where(static part => part.Name != "gone")
                    .Select(static part => part.Name == "ann" ? new Part("***") : part).ToArray(),
            },
            Metadata = one.Metadata with { CorrelationId = null, CausationId = "c" },
        };
    }

    [Fact]
    public async Task Masking_refuses_to_leave_a_value_that_its_function_could_not_see_unless_the_upgrade_removes_it()
    {
        await AppendJsonAsync("a", """{"$type": "paid", "Cents": 1300}""");
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => MaskAsync(static (_, json) => json["Amount"] = 13));
        Assert.Contains("$.Cents", error.Message, StringComparison.Ordinal);

        Assert.Equal(2, await MaskAsync(static (_, json) => json["Amount"] ??= json.Remove("Cents") ? 13 : 0));
        var data = await Db.QueryFirstOrDefaultAsync<string>($"SELECT data FROM events WHERE stream = 'a' AND version = 1");
        Assert.Equal("""{"$type":"paid","Amount":0}""", data);

        await AppendJsonAsync("b", """{"All": [1]}""");
        var lines = new EventStore<Lines>(Db, JsonOf<Lines>(), "events");
        await Assert.ThrowsAsync<InvalidOperationException>(() => lines.MaskAsync("b", one => one));

        await AppendJsonAsync("c", """{"Name": "ann"}""");
        await AppendJsonAsync("d", """{"Name": "ann", "Born": "1990-01-02"}""");
        await AppendJsonAsync("e", """{"Name": "ann", "Parts": [{"Name": "x"}, {"Name": "y", "Count": 2}]}""");
        var stamped = new EventStore<Stamped>(Db, JsonOf<Stamped>(), "events");
        await Assert.ThrowsAsync<InvalidOperationException>(() => stamped.MaskAsync("c", one => one with { Data = new("***") }));
        await Assert.ThrowsAsync<InvalidOperationException>(() => stamped.MaskAsync("d", one => one));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => stamped.MaskAsync("e", one => one with { Data = one.Data with { Parts = [new("***")] } }));

        Task<long> MaskAsync(EventUpgrade upgrade) =>
            new EventStore<AccountEvent>(Db, AccountJson.Default.AccountEvent, "events") { Upgrade = upgrade }
                .MaskAsync("a", static stored => stored with { Data = new Paid(0) });
    }

    [Fact]
    public async Task Events_of_other_drivers_are_read_in_any_order_of_keys()
    {
        await AppendJsonAsync("a", """{"Amount": 3, "$type": "paid"}""");
        await AppendJsonAsync("b", """{"Value": [{"a": 1, "$type": "rush"}]}""");

        Assert.Equal(new Paid(3), (await Store.ReadAsync("a").SingleAsync()).Data);
        var nested = await new EventStore<Holder<Order[]>>(Db, JsonOf<Holder<Order[]>>(), "events").ReadAsync("b").SingleAsync();
        Assert.IsType<RushOrder>(Assert.Single(nested.Data.Value));
    }

    [Theory]
    [InlineData("""{"headers": {"n": 1, "none": null, "n": [true]}, "correlationId": 17, "other": {}}""", "17 [n, [true]]")]
    [InlineData("""{"correlationId": "a", "headers": []}""", "a ")]
    [InlineData("[1]", " ")]
    [InlineData("null", " ")]
    public void Metadata_of_other_drivers_may_be_any_JSON(string json, string expected)
    {
        var metadata = EventMetadata.Parse(json);
        Assert.Equal(expected, $"{metadata.CorrelationId} {metadata.Headers?.Single()}");
    }

    [Fact]
    public async Task Types_that_keep_their_content_need_no_attributes()
    {
        await AppendAsync(new Credit(1));
        await AppendAsync<object>(new Credit(1));
        await AppendAsync<IReadOnlyList<int>>([1]);
        Assert.Equal(4, await AppendAsync("#erased"));
        Assert.Equal("#erased", (await new EventStore<string>(Db, JsonOf<string>(), "events").ReadAsync("a", 4).SingleAsync()).Data);
    }

    [Fact]
    public async Task Former_names_and_shapes_are_read_as_the_present_ones()
    {
        await AppendJsonAsync("a", """{"$type": "settled", "Amount": 1}""");
        await AppendJsonAsync("a", """{"$type": "tipped", "Cents": 200}""");
        await AppendJsonAsync("a", """{"Amount": 3}""");
        var store = new EventStore<AccountEvent>(Db, AccountJson.Default.AccountEvent, "events")
        {
            FormerNames = new Dictionary<string, string> { ["settled"] = "paid", ["tipped"] = "paid" },
            Upgrade = static (name, json) =>
            {
                json["$type"] ??= "paid";
                if (name == "tipped")
                {
                    json["Amount"] = (int)json["Cents"]! / 100;
                }
            },
        };
        await store.AppendAsync("a", [new Paid(4)]);

        Assert.Equal([1, 2, 3, 4], await store.ReadAsync("a").Select(static one => ((Paid)one.Data).Amount).ToListAsync());
        var error = await Assert.ThrowsAsync<JsonException>(() => Store.ReadAsync("a", 2).ToListAsync().AsTask());
        Assert.StartsWith("Version 2 of the stream a ", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_table_of_version_0_12_works_and_takes_metadata_after_its_upgrade()
    {
        await Db.ExecuteAsync($$"""
            CREATE TABLE old (stream text, version bigint, append_id uuid, time timestamp, data text, last_version bigint,
                stream_version bigint STATIC, PRIMARY KEY (stream, version, append_id)) WITH feed = {'shards': 4}
            """);
        var store = new EventStore<AccountEvent>(Db, AccountJson.Default.AccountEvent, "old");
        var headers = new Dictionary<string, string> { ["By"] = "x" };
        var metadata = new EventMetadata { CorrelationId = "o", CausationId = "c", Headers = headers };
        using var request = new Activity("request").Start();
        await store.CreateTableAsync();
        await store.AppendAsync("a", [new Paid(1), new Paid(2)]);
        await store.MaskAsync("a", static one => one with { Data = new Paid(0) });
        await store.ExecuteAsync("a", StoredBalance, _ => [new Paid(4)]);
        await store.EraseAsync("b");
        await Assert.ThrowsAsync<InvalidOperationException>(() => store.WriteAsync("a", [new Closed()], metadata: metadata));
        Assert.Equal(EventMetadata.Empty, (await store.ReadAsync("a", 4).SingleAsync()).Metadata);

        await store.UpgradeTableAsync();
        await store.UpgradeTableAsync();
        await store.WriteAsync("a", [new Closed()], metadata: metadata);

        Assert.Equivalent(metadata with { TraceParent = request.Id }, (await store.ReadAsync("a", 5).SingleAsync()).Metadata, strict: true);
        var large = new EventMetadata { CausationId = new string('x', 8_192) };
        await Assert.ThrowsAsync<ArgumentException>(() => store.WriteAsync("a", [new Closed()], metadata: large));
    }

    private Task<long> AppendAsync<T>(T data) => new EventStore<T>(Db, JsonOf<T>(), "events").AppendAsync("a", [data]);

    [JsonDerivedType(typeof(Credit))]
    private record Unnamed;

    [JsonDerivedType(typeof(RushOrder), "rush")]
    private record Order;

    private sealed record RushOrder : Order;

    private sealed class Fields
    {
        public int Lost;
        public List<int> Items = [];

        [JsonInclude, JsonPropertyName("other")]
        public int Included;

        [JsonIgnore]
        public int Ignored;
    }

    private sealed record Holder<T>(T Value);

    private sealed class Lines
    {
        public List<int> All { get; } = [];
    }

    private sealed class Guarded
    {
        private readonly Lock _lock = new();
        private int _hidden;

        public int Shown { get; private set; }

        [JsonInclude]
        public int Included { get; private set; }

        public int Sum
        {
            get
            {
                lock (_lock)
                {
                    return Shown + Included;
                }
            }
        }

        internal int Inner { get; init; }

        public static Guarded Of(int shown = 0, int hidden = 0, int inner = 0, int included = 0) =>
            new() { Shown = shown, _hidden = hidden, Inner = inner, Included = included };

        public int Hidden() => _hidden;
    }

    private sealed class NotedList : List<int>
    {
        public string? Note { get; init; }
    }

    private sealed record Stamped(string Name, Part[]? Parts = null, HashSet<string>? Tags = null, Order? Order = null)
    {
        public DateOnly Born { get; private set; }

        public Guid Id { get; } = Guid.NewGuid();
    }

    private sealed record Part(string Name);

    private sealed record Credit(int Amount) : Unnamed, IBare;
}
