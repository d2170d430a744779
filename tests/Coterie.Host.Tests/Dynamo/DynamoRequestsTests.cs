using System.Text.Json.Nodes;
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
            Nodes = 1, InMemory = true, Settings = new Dictionary<string, string> { ["DynamoDb:Address"] = _http.BaseAddress!.Authority },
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
    [InlineData("Host", "coterie:8000", true)]
    public async Task A_foreign_web_page_is_refused_and_a_host_name_is_not(string header, string value, bool isAnswered)
    {
        _http.DefaultRequestHeaders.TryAddWithoutValidation(header, value);
        using var nodes = await _http.GetAsync("/localnodes", Cancel);

        Assert.Equal((isAnswered, isAnswered), ((await AskAsync("ListTables", "{}"))["TableNames"] is not null, nodes.IsSuccessStatusCode));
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
