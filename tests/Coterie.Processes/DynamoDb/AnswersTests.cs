using System.Diagnostics;
using System.Globalization;
using System.IO.Hashing;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.DynamoDb;

/// <summary>
/// Checks that the requests in <c>Answers/</c> get the same responses as from DynamoDB. They are sent without an SDK, which would reject
/// many of them.
/// </summary>
[Quick]
public sealed class AnswersTests(AnswersTests.ThreeNodes nodes) : IClassFixture<AnswersTests.ThreeNodes>, IAsyncDisposable
{
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{nodes.Cluster.First}:8000") };
    private readonly Dictionary<string, string> _variables = new() { ["$run"] = Guid.NewGuid().ToString("N") };
    private readonly HashSet<string> _tables = [];

    public static TheoryData<string> Files => [.. typeof(AnswersTests).Assembly.GetManifestResourceNames()];

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Responses_match_those_of_DynamoDB(string file)
    {
        using var reader = new StreamReader(typeof(AnswersTests).Assembly.GetManifestResourceStream(file)!);
        var exchanges = Exchange.Read(await reader.ReadToEndAsync()).ToList();
        Assert.NotEmpty(exchanges);
        var differences = new List<string>();
        foreach (var exchange in exchanges)
        {
            if (await DifferenceAsync(exchange) is { } difference)
            {
                differences.Add($"{file}.txt:{exchange.Line}: {exchange.Operation}: {difference}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var table in _tables)
        {
            if ((await SendAsync("DeleteTable", new JsonObject { ["TableName"] = table })).Error?.StartsWith("ValidationException", StringComparison.Ordinal) == true)
            {
                await SendAsync("UpdateTable", new JsonObject { ["TableName"] = table, ["DeletionProtectionEnabled"] = false });
                await SendAsync("DeleteTable", new JsonObject { ["TableName"] = table });
            }
        }

        _http.Dispose();
    }

    private static string Shortened(string text) => text[..Math.Min(text.Length, 500)].Trim();

    private async Task<string?> DifferenceAsync(Exchange exchange)
    {
        var maxWait = TimeSpan.FromSeconds(int.Parse(exchange.Options.GetValueOrDefault("until", "0"), CultureInfo.InvariantCulture));
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            var (error, answer) = exchange.Options.ContainsKey("raw") ? await SendAsync(exchange.Operation, exchange.Request) : await AskAsync(exchange);
            if (exchange.IsAnsweredBy(error, answer))
            {
                return null;
            }

            if (Stopwatch.GetElapsedTime(began) >= maxWait)
            {
                return $"expected {exchange.Error} {Shortened(exchange.Answer)}, got {error} {Shortened(answer.ToJsonString(Unescaped))}";
            }
        }
    }

    private async Task<(string? Error, JsonObject Answer)> AskAsync(Exchange exchange)
    {
        var request = Exchange.SpellOut(exchange.Request, _variables);
        var (error, answer) = exchange.Options.ContainsKey("pages") || exchange.Options.ContainsKey("segments") ? await AllPagesAsync(exchange, request) : await SendAsync(exchange.Operation, request);
        if (error is not null)
        {
            return (error, answer);
        }

        if (exchange.ChangesTable)
        {
            var table = (string)request["TableName"]!;
            _tables.Add(table);
            await Until.TrueAsync($"the indexes of {table} are active", async () =>
                (await SendAsync("DescribeTable", new JsonObject { ["TableName"] = table })).Answer["Table"]?["GlobalSecondaryIndexes"] is not JsonArray indexes
                || indexes.All(static index => (string?)index!["IndexStatus"] == "ACTIVE"));
        }

        answer["TableNames"]?.AsArray().RemoveAll(name => !_tables.Contains((string)name!));
        if (exchange.Options.GetValueOrDefault("save")?.Split(' ', '.') is [var name, var outer, var inner])
        {
            _variables[$"${name}"] = (string)answer[outer]![inner]!;
        }

        return (null, answer);
    }

    /// <summary>Fetches all pages, including those of later scan segments, and merges them into one response.</summary>
    private async Task<(string? Error, JsonObject Answer)> AllPagesAsync(Exchange exchange, JsonObject request)
    {
        var (rows, last, start) = exchange.Operation switch
        {
            "ListTables" => ("TableNames", "LastEvaluatedTableName", "ExclusiveStartTableName"),
            "ExecuteStatement" => ("Items", "NextToken", "NextToken"),
            _ => ("Items", "LastEvaluatedKey", "ExclusiveStartKey"),
        };
        var whole = new JsonObject();
        while (true)
        {
            var (error, page) = await SendAsync(exchange.Operation, request);
            if (error is not null)
            {
                return (error, page);
            }

            Assert.InRange(page[rows]?.AsArray().Count ?? 0, 0, (int?)request["Limit"] ?? int.MaxValue);
            foreach (var (name, part) in page.Where(member => member.Key != last && member.Key != "LastEvaluatedKey"))
            {
                whole[name] = whole[name] switch
                {
                    null => part!.DeepClone(),
                    JsonArray before => new JsonArray([.. before.Concat(part!.AsArray()).Select(static element => element!.DeepClone())]),
                    var count => (int)count + (int)part!,
                };
            }

            if (page[last] is { } key)
            {
                request[start] = key.DeepClone();
            }
            else if (exchange.Options.ContainsKey("segments") && (int)request["Segment"]! + 1 is var segment && segment < (int)request["TotalSegments"]!)
            {
                request["Segment"] = segment;
                request.Remove(start);
            }
            else
            {
                return (null, whole);
            }
        }
    }

    private Task<(string? Error, JsonObject Answer)> SendAsync(string operation, JsonObject request) => SendAsync(operation, request.ToJsonString(Unescaped));

    /// <returns>The error's type, HTTP status and message (null on success), and the response without the error's type and message.</returns>
    private async Task<(string? Error, JsonObject Answer)> SendAsync(string operation, string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/") { Content = new StringContent(body, Encoding.UTF8, "application/x-amz-json-1.0") };
        request.Headers.Add("x-amz-target", $"DynamoDB_20120810.{operation}");
        using var response = await _http.SendAsync(request);
        var bytes = await response.Content.ReadAsByteArrayAsync();
        Assert.Equal($"{Crc32.HashToUInt32(bytes)}", response.Headers.GetValues("x-amz-crc32").Single());
        var answer = bytes.Length == 0 ? [] : JsonNode.Parse(bytes)!.AsObject();
        if (response.IsSuccessStatusCode)
        {
            return (null, answer);
        }

        var message = (string?)(answer["message"] ?? answer["Message"]) ?? "";
        Assert.NotEmpty(message);
        var error = $"{((string)answer["__type"]!).Split('#')[1]} {(int)response.StatusCode} {message}";
        Array.ForEach(["__type", "message", "Message"], name => answer.Remove(name));
        return (error, answer);
    }

    public sealed class ThreeNodes : IAsyncLifetime
    {
        internal DevCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Cluster = await DevCluster.StartAsync();

        public ValueTask DisposeAsync() => Cluster?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
