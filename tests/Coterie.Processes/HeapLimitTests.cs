using System.Buffers.Binary;
using System.Net;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;
using K4os.Compression.LZ4;

namespace Coterie.Processes;

/// <summary>Sends valid requests that need far more memory than their size to a node with the heap limit of a 1 GB container. Each must be answered, or refused
/// as overloaded or too large.</summary>
public sealed class HeapLimitTests
{
    private const int Overloaded = 0x1001;
    private const int Megabyte = 1024 * 1024;

    [Fact]
    [Quick]
    public Task Many_aggregates_of_a_large_value_are_refused_before_they_exhaust_the_heap() => SurviveAsync(static async (node, client) =>
    {
        await InsertLargeValueAsync(node.Cql, id: 1);

        var refusal = await Assert.ThrowsAsync<CqlErrorException>(() => client.AskAsync($"SELECT {string.Join(',', Enumerable.Repeat("max(v)", 100))} FROM shop.cart WHERE id = 1"));

        // An allocation that fails is also reported as overload, so only the message shows that none has failed.
        Assert.Contains("too little memory", refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task Reads_of_values_that_grow_when_decoded_do_not_exhaust_the_heap() => SurviveAsync(static async (node, client) =>
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var signing = new SigningClient(http, $"http://{DynamoOf(node)}", "key", "secret");
        await CreateItemTableAsync(signing);
        var maps = string.Join(',', Enumerable.Repeat("""{"M":{}}""", 95_000));
        var keys = Enumerable.Range(0, 8).Select(static id => $$""" "id":{"S":"{{id}}"} """).ToList();
        foreach (var put in keys.Select(key => $$"""{"TableName":"large","Item":{ {{key}},"v":{"L":[{{maps}}]} } }"""))
        {
            Assert.Equal(SigningClient.Done, await signing.OutcomeAsync("PutItem", put));
        }

        var batch = $$"""{"RequestItems":{"large":{"ProjectionExpression":"id","Keys":[{ {{string.Join("},{", keys)}} }]} } }""";
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 32).Select(_ => signing.OutcomeAsync("BatchGetItem", batch)));
        Assert.All(outcomes, static outcome => Assert.Equal(SigningClient.Done, outcome));

        // JSON has six characters for each zero.
        await InsertLargeValueAsync(node.Cql, id: 1);
        var often = string.Join(',', Enumerable.Repeat("[max(v)]", 12));
        foreach (var selected in new[] { "JSON v", often })
        {
            var refusal = await Assert.ThrowsAsync<CqlErrorException>(() => client.AskAsync($"SELECT {selected} FROM shop.cart"));
            Assert.Contains("too little memory", refusal.Message, StringComparison.Ordinal);
        }
    });

    [Fact]
    [Long]
    public Task No_kind_of_request_exhausts_the_heap() => SurviveAsync(static async (node, client) =>
    {
        await SendAllAsync(node.Cql, 250, static id => Query($"INSERT INTO shop.cart (id, v) VALUES ({id}, ?)", new byte[4 * Megabyte]));
        await SendAllAsync(node.Cql, 8, static _ => Query($"UPDATE shop.cart SET v = ? WHERE id IN ({string.Join(',', Enumerable.Range(0, 90))})", new byte[Megabyte]));
        await SendAllAsync(node.Cql, 30, static id => (9, Sized(Encoding.UTF8.GetBytes($"SELECT id AS a{id}, [{string.Join(',', Enumerable.Repeat("id+1", 100_000))}] FROM shop.cart"))), atOnce: false);
        await client.EventuallyAsync($"INSERT INTO shop.cart (id, v) VALUES (-2, '{new string('a', 1_000_000)}')", Model.Consistency.ConsistencyLevel.One);
        var often = string.Join(',', Enumerable.Repeat('v', 2_000));
        await Task.WhenAll(new[] { often, often, often, $"[{often}]" }.Select(selected => SendAllAsync(node.Cql, 4, _ => Query($"SELECT {selected} FROM shop.cart WHERE id = ?", Int(-2)))));
        await InsertLargeValueAsync(node.Cql, id: -3);
        await Task.WhenAll(Enumerable.Range(0, 80).Select(_ => SendAllAsync(node.Cql, 1, static _ => Query("SELECT v FROM shop.cart WHERE id = ?", Int(-3)))));
        await PutLargeItemsAsync(DynamoOf(node));
    });

    private static async Task SurviveAsync(Func<NodeConfiguration, NodeClient, Task> requests)
    {
        using var directory = new TemporaryDirectory();
        var node = NodeConfiguration.Cluster(directory.Path, 1)[0];
        var start = CoterieCommand.StartInfo(CoterieCommand.Path, ["start", "--exit-with-parent", "--config", node.Write(), $"--DynamoDb:Address={DynamoOf(node)}"]);
        start.Environment["DOTNET_GCHeapHardLimit"] = "0x30000000";
        await using var process = new CoterieProcess(start);
        await process.LineAsync(" Up: ");
        await using var client = await Client.ConnectAsync(node.Cql);
        await client.CreateTableAsync(replicas: 1);

        await requests(node, client);

        await client.EventuallyAsync("INSERT INTO shop.cart (id, v) VALUES (-1, 'still here')", Model.Consistency.ConsistencyLevel.One);
        Assert.DoesNotContain(process.Lines, static line => line.Contains("OutOfMemory", StringComparison.Ordinal));
    }

    private static IPEndPoint DynamoOf(NodeConfiguration node) => new(node.Address, 8000);

    /// <summary>Repeats the write while it is refused as overload, because the reads that follow prove nothing without the row.</summary>
    private static Task InsertLargeValueAsync(IPEndPoint node, int id) => Until.TrueAsync("the large value is written", async () =>
        await SendAllAsync(node, 1, _ => Query($"INSERT INTO shop.cart (id, v) VALUES ({id}, ?)", new byte[14 * Megabyte])) == 1);

    /// <summary>Sends compressed frames of protocol v4, and returns the number of requests that have succeeded.</summary>
    private static async Task<int> SendAllAsync(
        IPEndPoint node, int count, Func<int, (byte Opcode, byte[] Body)> request, bool atOnce = true)
    {
        var succeeded = 0;
        using var connection = await RawConnection.OpenAsync(node);
        await connection.SendAsync(RawConnection.Frame(1, [0, 2, 0, 11, .. "CQL_VERSION"u8, 0, 5, .. "3.0.0"u8, 0, 11, .. "COMPRESSION"u8, 0, 3, .. "lz4"u8]));
        await connection.ReceiveAsync();
        foreach (var frames in Enumerable.Range(0, count).Select(Frame).Chunk(atOnce ? count : 1))
        {
            await connection.SendAsync(frames.SelectMany(static frame => frame).ToArray());
            foreach (var _ in frames)
            {
                var (opcode, body) = (await connection.ReceiveAsync())!.Value;
                Assert.True(opcode == RawConnection.Result || BinaryPrimitives.ReadInt32BigEndian(body) is Overloaded || Encoding.UTF8.GetString(body).Contains(" bytes", StringComparison.Ordinal), Encoding.UTF8.GetString(body));
                succeeded += opcode == RawConnection.Result ? 1 : 0;
            }
        }

        return succeeded;

        byte[] Frame(int stream)
        {
            var (opcode, body) = request(stream);
            var packed = new byte[LZ4Codec.MaximumOutputSize(body.Length)];
            var frame = RawConnection.Frame(opcode, [.. Int(body.Length), .. packed[..LZ4Codec.Encode(body, packed)]]);
            (frame[1], frame[3]) = (1, (byte)stream);
            return frame;
        }
    }

    private static async Task CreateItemTableAsync(SigningClient signing) =>
        Assert.Equal(SigningClient.Done, await signing.OutcomeAsync(
            "CreateTable", """{"TableName":"large","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],"AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}"""));

    private static async Task PutLargeItemsAsync(IPEndPoint node)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var signing = new SigningClient(http, $"http://{node}", "key", "secret");
        await CreateItemTableAsync(signing);
        foreach (var elements in new[] { 160_000, 500_000 })
        {
            var list = $"{{\"L\":[{string.Join(',', Enumerable.Repeat("{\"N\":\"1\"}", elements))}]}}";
            var body = $"{{\"TableName\":\"large\",\"Item\":{{\"id\":{{\"S\":\"a\"}},\"a\":{list},\"b\":{list},\"c\":{list}}}}}";
            Assert.All(await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => signing.OutcomeAsync("PutItem", body))), static outcome => Assert.Matches("Validation|Throttling", outcome));
        }
    }

    /// <summary>A QUERY at ONE with one bound value.</summary>
    private static (byte, byte[]) Query(string text, byte[] value) => (7, [.. Sized(Encoding.UTF8.GetBytes(text)), 0, 1, 1, 0, 1, .. Sized(value)]);

    private static byte[] Sized(byte[] bytes) => [.. Int(bytes.Length), .. bytes];

    private static byte[] Int(int value) => BitConverter.GetBytes(IPAddress.HostToNetworkOrder(value));
}
