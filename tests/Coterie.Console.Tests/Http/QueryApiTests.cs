using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Coterie.WebConsole.Tests.Http;

/// <summary>Tests the request validation of <c>/api/query</c> over a real socket, without a cluster.</summary>
public sealed class QueryApiTests : IAsyncLifetime
{
    private ConsoleOverSocket _console = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() =>
        _console = await ConsoleOverSocket.StartAsync();

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("nonsense")]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    public async Task A_query_without_the_page_token_is_forbidden(string? token) =>
        Assert.Equal(HttpStatusCode.Forbidden, (await PostAsync("{\"statement\":\"SELECT\"}", token)).Status);

    [Theory]
    [InlineData("{", "the request is not the JSON that /api/openapi.json describes")]
    [InlineData("null", "the request is null")]
    [InlineData("{}", "there is no statement")]
    [InlineData("{\"statement\":\"  \"}", "there is no statement")]
    [InlineData("{\"statement\":\"SELECT\",\"pageSize\":0}", "a page must have from 1 to 1000 rows, not 0")]
    [InlineData("{\"statement\":\"SELECT\",\"consistency\":\"MOST\"}", "there is no such consistency level; use one of ")]
    [InlineData("{\"statement\":\"SELECT\",\"pagingState\":\"*\"}", "the paging state did not come from an earlier page")]
    [InlineData("{\"statement\":\"SELECT\",\"maxStaleness\":\"120\"}", "the accepted age must be a duration such as 2min")]
    [InlineData("{\"statement\":\"SELECT\",\"maxStaleness\":\"-1s\"}", "the accepted age must be a duration such as 2min")]
    [InlineData("{\"statement\":\"SELECT\",\"maxStaleness\":\"25d\"}", "the accepted age must be a duration such as 2min")]
    public async Task An_invalid_request_is_refused_with_a_reason(string body, string reason)
    {
        var (status, answer) = await PostAsync(body, await _console.TokenAsync("/query"));
        Assert.Equal((HttpStatusCode.BadRequest, "Refused"), (status, (string)answer["code"]!));
        Assert.StartsWith(reason, (string)answer["message"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_statement_that_is_too_long_is_not_sent()
    {
        var token = await _console.TokenAsync("/query");
        var (status, answer) = await PostAsync(JsonSerializer.Serialize(new { statement = new string('x', 20_000) }), token);
        Assert.Equal((HttpStatusCode.BadRequest, "the statement is 20,000 characters long; the limit is 16,384"), (status, (string)answer["message"]!));

        (status, answer) = await PostAsync(JsonSerializer.Serialize(new { statement = new string('x', 300_000) }), token);
        Assert.Equal((HttpStatusCode.RequestEntityTooLarge, "Refused"), (status, (string)answer["code"]!));
    }

    [Fact]
    public async Task The_longest_statement_is_taken_even_if_each_character_is_escaped()
    {
        var body = JsonSerializer.Serialize(new { statement = new string('あ', 16_384) });
        Assert.Equal("NodeLost", (string)(await PostAsync(body, await _console.TokenAsync("/query"))).Answer["code"]!);
    }

    [Fact]
    public async Task A_query_without_a_cluster_returns_503()
    {
        var (status, answer) = await PostAsync("{\"statement\":\"SELECT\"}", await _console.TokenAsync("/query"));
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "NodeLost"), (status, (string)answer["code"]!));
    }

    private Task<(HttpStatusCode Status, JsonObject Answer)> PostAsync(string body, string? token) => _console.SendAsync("POST", "/api/query", token, body);
}
