using System.Text.Json.Nodes;
using Bunit;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Api;
using Coterie.WebConsole.Pages;
using Coterie.WebConsole.Tests.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Api;

/// <summary>Tests the API page with the OpenAPI document of a real console.</summary>
public sealed class ApiPageTests : BunitContext
{
    private readonly ApiDescription _description = new();

    public ApiPageTests()
    {
        Services.AddSingleton(_description);
        Services.AddSingleton(new Visitor(new ConsoleCluster([])));
    }

    [Fact]
    public async Task Every_documented_route_is_listed_and_all_but_GET_are_marked_as_writing()
    {
        var document = await DescribeAsync();
        var page = Render<ApiPage>();

        var described = from path in document["paths"]!.AsObject()
                        from method in path.Value!.AsObject()
                        select $"{method.Key.ToUpperInvariant()} {path.Key}{(method.Key == "get" ? "" : " writes")}";
        Assert.Equal(described, page.FindAll(".route-head").Select(static head => string.Join(' ', head.Children.Select(static part => part.TextContent))));
        Assert.All(_description.Operations.SelectMany(static operation => operation.Parameters), static parameter => Assert.NotEmpty(parameter.Description));
    }

    [Fact]
    public async Task The_curl_line_and_the_button_use_the_entered_parameters()
    {
        await DescribeAsync();
        JSInterop.SetupVoid("import", static _ => true).SetVoidResult();
        JSInterop.Setup<int>("coterieApi.send", static _ => true).SetResult(404);
        var page = Render<ApiPage>();
        page.Find("#route-table .route-head").Click();
        Assert.Equal("curl 'http://localhost/api/schema/KEYSPACE/TABLE'", page.Find("#route-table-curl").TextContent);

        page.Find("#route-table-keyspace").Input("shop");
        page.Find("#route-table form").SubmitFields(("route-table-keyspace", "shop"));
        Assert.Equal("Fill in table first.", page.Find(".route-status").TextContent);
        Assert.Empty(JSInterop.Invocations);

        page.Find("#route-table-table").Input("a/b'?");
        Assert.Empty(page.Find(".route-status").TextContent);
        page.Find("#route-table form").SubmitFields(("route-table-keyspace", "shop"), ("route-table-table", "a/b'?"));
        Assert.Equal("curl 'http://localhost/api/schema/shop/a%2Fb%27%3F'", page.Find("#route-table-curl").TextContent);
        Assert.Equal(["route-table-answer", "GET", "/api/schema/shop/a%2Fb%27%3F", null, false], Assert.Single(JSInterop.Invocations["coterieApi.send"]).Arguments);
        page.WaitForAssertion(() => Assert.Equal("404 Not Found", page.Find(".route-status").TextContent));
    }

    [Fact]
    public async Task A_curl_line_that_writes_fetches_the_token_or_names_the_role()
    {
        await DescribeAsync();
        var call = new ApiCall(_description.Operations.Single(static operation => operation.Id == "query")) { Body = """{"statement":"SELECT 'tea'"}""" };
        const string Request = """'http://here/api/query' -H 'Content-Type: application/json' --data-raw '{"statement":"SELECT '\''tea'\''"}'""";

        Assert.Equal(
            $"""
            token=$(curl -s 'http://here/query' | grep -o 'coterie-token" content="[^"]*' | cut -d'"' -f3)
            curl -X POST -H "X-Coterie-Token: $token" {Request}
            """,
            call.Curl("http://here", role: null));
        Assert.Equal($"curl --user 'ann' -X POST {Request}", call.Curl("http://here", "ann"));
    }

    private async Task<JsonObject> DescribeAsync()
    {
        await using var console = await ConsoleOverSocket.StartAsync();
        var (_, document) = await console.SendAsync("GET", "/api/openapi.json", null);
        _description.Set(document.ToJsonString());
        return document;
    }
}
