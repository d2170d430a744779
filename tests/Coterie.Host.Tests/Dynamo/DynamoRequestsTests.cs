using System.IO.Compression;
using System.IO.Hashing;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Coterie.Testing;

namespace Coterie.Host.Tests.Dynamo;

public sealed class DynamoRequestsTests : IAsyncLifetime
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{FreeAddress.Take()}") };
    private CoterieCluster _cluster = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions
        {
            Nodes = 1,
            InMemory = true,
            Settings = new Dictionary<string, string>
            {
                ["DynamoDb:Address"] = _http.BaseAddress!.Authority,
                ["DynamoDb:AllowedOrigins"] = "https://shop.example",
                ["DynamoDb:AcceptUnsupportedSettings"] = "true",
            },
        });
        await AskAsync("CreateTable", """
            {"TableName": "orders", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}], "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}]}
            """);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task The_connections_of_every_port_have_keep_alive()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux shows the timers of sockets in /proc");
        var node = _cluster.Nodes[0];
        foreach (var address in new[] { node.ContactPoint, node.AdminAddress, IPEndPoint.Parse(_http.BaseAddress!.Authority) })
        {
            using var client = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(address, Cancel);

            // State 01 is "established", and timer 02 is keep-alive. The list may skip a line while other sockets come and go.
            var accepted = $@":{address.Port:X4} \w+:{((IPEndPoint)client.LocalEndPoint!).Port:X4} 01 \S+ 02:";
            Assert.Contains(Enumerable.Range(0, 20), _ => Regex.IsMatch(File.ReadAllText("/proc/net/tcp"), accepted));
        }
    }

    [Theory]
    [InlineData(null, "local")]
    [InlineData("AWS4-HMAC-SHA256 Credential=KEY/20260101/eu-west-1/dynamodb/aws4_request, SignedHeaders=host, Signature=00", "eu-west-1")]
    [InlineData("AWS4-HMAC-SHA256 Credential=KEY/20260101/a:b/dynamodb/aws4_request, SignedHeaders=host, Signature=00", "local")]
    public async Task An_ARN_has_the_region_of_the_request_and_is_valid_in_any_other(string? authorization, string region)
    {
        var arn = (string?)(await AskAsync("DescribeTable", """{"TableName": "orders"}""", authorization))["Table"]!["TableArn"];

        Assert.Equal($"arn:aws:dynamodb:{region}:000000000000:table/orders", arn);
        Assert.NotNull((await AskAsync("ListTagsOfResource", $$"""{"ResourceArn": "{{arn}}"}"""))["Tags"]);
    }

    [Fact]
    public async Task Accepted_settings_are_stored_with_the_table()
    {
        await AskAsync("UpdateTable", """{"TableName": "orders", "SSESpecification": {"Enabled": true}}""");
        await AskAsync("UpdateContinuousBackups", """{"TableName": "orders", "PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": true}}""");
        var table = await AskAsync("DescribeTable", """{"TableName": "orders"}""");
        var backups = await AskAsync("DescribeContinuousBackups", """{"TableName": "orders"}""");

        Assert.Equal("ENABLED", (string?)table["Table"]!["SSEDescription"]!["Status"]);
        Assert.Equal(35, (int?)backups["ContinuousBackupsDescription"]!["PointInTimeRecoveryDescription"]!["RecoveryPeriodInDays"]);
    }

    [Fact]
    public async Task A_boolean_may_be_a_string()
    {
        await AskAsync("PutItem", """{"TableName": "orders", "Item": {"id": {"N": "1"}, "paid": {"BOOL": "true"}}}""");

        Assert.True((bool)(await AskAsync("GetItem", """{"TableName": "orders", "Key": {"id": {"N": "1"}}, "ConsistentRead": "true"}"""))["Item"]!["paid"]!["BOOL"]!);
    }

    [Fact]
    public async Task Every_error_response_is_counted_once_and_a_failed_condition_is_not_an_error()
    {
        const string Put = """{"TableName": "orders", "Item": {"id": {"N": "1"}}, "ConditionExpression": "attribute_exists(id)"}""";
        (string Operation, string Json)[] requests =
        [
            ("PutItem", Put), ("TransactWriteItems", $$"""{"TransactItems": [{"Put": {{Put}}}]}"""),
            ("GetItem", "{"), ("Nothing", "{}"), ("Scan", """{"TableName": "none"}"""),
        ];
        foreach (var (operation, json) in requests)
        {
            Assert.NotNull((await AskAsync(operation, json))["__type"]);
        }

        var metrics = await _http.GetStringAsync($"http://{_cluster.Nodes[0].AdminAddress}/metrics", Cancel);
        Assert.Matches(@"(?m)^coterie_cql_errors_total(\{.*\})? 3\b", metrics);
    }

    [Theory]
    [InlineData("Origin", "http://page.example:8000", false)]
    [InlineData("Origin", "null", false)]
    [InlineData("Origin", "http://localhost.page.example", false)]
    [InlineData("Referer", "http://page.example:8000/a", false)]
    [InlineData("Origin", "http://localhost:3000", true)]
    [InlineData("Origin", "https://shop.example", true)]
    [InlineData("Referer", "https://shop.example/cart", true)]
    [InlineData("Host", "coterie:8000", true)]
    public async Task A_foreign_web_page_is_refused_and_a_host_name_is_not(string header, string value, bool isAnswered)
    {
        _http.DefaultRequestHeaders.TryAddWithoutValidation(header, value);
        using var nodes = await _http.GetAsync("/localnodes", Cancel);

        Assert.Equal((isAnswered, isAnswered), ((await AskAsync("ListTables", "{}"))["TableNames"] is not null, nodes.IsSuccessStatusCode));
    }

    [Theory]
    [InlineData("https://shop.example", HttpStatusCode.OK)]
    [InlineData("https://page.example", HttpStatusCode.Forbidden)]
    public async Task A_preflight_succeeds_only_for_a_listed_origin(string origin, HttpStatusCode status)
    {
        using var request = new HttpRequestMessage(HttpMethod.Options, "/") { Headers = { { "Origin", origin }, { "Access-Control-Request-Method", "POST" } } };
        using var response = await _http.SendAsync(request, Cancel);

        Assert.Equal((status, status == HttpStatusCode.OK), (response.StatusCode, response.Headers.Contains("Access-Control-Allow-Methods")));
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    public async Task An_item_travels_compressed_both_ways_and_the_checksum_covers_the_bytes_as_sent(string coding)
    {
        var item = $$$"""{"id": {"N": "1"}, "note": {"S": "{{{new string('n', 5000)}}}"}}""";
        _http.DefaultRequestHeaders.Add("Accept-Encoding", coding);
        using var put = await SendAsync("PutItem", coding, ContentCodingTests.Compressed(coding, Encoding.UTF8.GetBytes($$"""{"TableName": "orders", "Item": {{item}}}""")));
        using var get = await SendAsync("GetItem", "identity", """{"TableName": "orders", "Key": {"id": {"N": "1"}}, "ConsistentRead": true}"""u8.ToArray());
        var sent = await get.Content.ReadAsByteArrayAsync(Cancel);
        using Stream inflated = coding == "gzip" ? new GZipStream(new MemoryStream(sent), CompressionMode.Decompress) : new ZLibStream(new MemoryStream(sent), CompressionMode.Decompress);

        Assert.Equal("{}", await put.Content.ReadAsStringAsync(Cancel));
        Assert.Equal([coding], get.Content.Headers.ContentEncoding);
        Assert.Equal([$"{Crc32.HashToUInt32(sent)}"], get.Headers.GetValues("x-amz-crc32"));
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(item), JsonNode.Parse(inflated)!["Item"]));
    }

    [Fact]
    public async Task Plain_JSON_with_an_unknown_content_coding_is_answered_as_in_released_versions()
    {
        using var response = await SendAsync("ListTables", "utf-8", "{}"u8.ToArray());

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    private async Task<HttpResponseMessage> SendAsync(string operation, string coding, byte[] body)
    {
        using var content = new ByteArrayContent(body) { Headers = { { "X-Amz-Target", $"DynamoDB_20120810.{operation}" }, { "Content-Encoding", coding } } };
        return await _http.PostAsync("/", content, Cancel);
    }

    private async Task<JsonNode> AskAsync(string operation, string json, string? authorization = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/")
        {
            Content = new StringContent(json, new System.Net.Http.Headers.MediaTypeHeaderValue("application/x-amz-json-1.0")),
            Headers = { { "X-Amz-Target", $"DynamoDB_20120810.{operation}" } },
        };
        Assert.True(authorization is null || request.Headers.TryAddWithoutValidation("Authorization", authorization));
        using var response = await _http.SendAsync(request, Cancel);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync(Cancel))!;
    }
}
