using System.Net;
using System.Text.Json.Nodes;
using Coterie.WebConsole.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.WebConsole.Tests.Http;

/// <summary>Tests the console over a real socket, without a browser.</summary>
public sealed class ConsoleServerTests : IAsyncLifetime
{
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private ConsoleServer _server = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() =>
        _server = await ConsoleServer.StartAsync(new IPEndPoint(IPAddress.Loopback, 0), new ConsoleCluster([]), TimeProvider.System, NullLoggerFactory.Instance, null, Cancel);

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task The_page_is_prerendered_and_loads_nothing_from_other_hosts()
    {
        var (status, text, headers) = await GetAsync("/?r=1");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains(">Eventual<", text, StringComparison.Ordinal);
        Assert.Equal(RequestGuard.ContentPolicy, Assert.Single(headers.GetValues("Content-Security-Policy")));
        Assert.DoesNotContain("://", text, StringComparison.Ordinal);
        Assert.DoesNotMatch("<script(?![^>]* src=)", text);
        Assert.DoesNotMatch("<style|\\sstyle=|\\son[a-z]+=", text);
    }

    [Fact]
    public async Task Every_asset_of_the_page_is_served_and_cacheable()
    {
        var (_, text, _) = await GetAsync("/");
        var assets = System.Text.RegularExpressions.Regex.Matches(text, "(?:href|src)=\"(assets/[^\"]+)\"").Select(static match => match.Groups[1].Value).ToList();
        Assert.Equal(9, assets.Count);
        foreach (var asset in assets)
        {
            var (status, content, headers) = await GetAsync("/" + asset);
            Assert.Equal(HttpStatusCode.OK, status);
            Assert.NotEmpty(content);
            Assert.Contains("immutable", headers.GetValues("Cache-Control").Single(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Every_stylesheet_is_in_the_served_bundle()
    {
        var (_, styles, _) = await GetAsync("/assets/console.css");
        var assembly = typeof(ConsoleServer).Assembly;
        var files = assembly.GetManifestResourceNames().Where(static name => name.EndsWith(".css", StringComparison.Ordinal)).ToList();
        Assert.True(files.Count > 1);
        foreach (var file in files)
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(file)!);
            Assert.Contains(await reader.ReadToEndAsync(TestContext.Current.CancellationToken), styles, StringComparison.Ordinal);
        }
    }

    /// <summary>Every page loads all styles, so a class defined for two pages would leak between them.</summary>
    [Fact]
    public void No_two_pages_have_a_style_for_a_class_of_the_same_name()
    {
        var assembly = typeof(ConsoleServer).Assembly;
        var owners = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var file in assembly.GetManifestResourceNames().Where(static name => name.EndsWith(".css", StringComparison.Ordinal) && !name.EndsWith("console.css", StringComparison.Ordinal)))
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(file)!);
            foreach (var name in System.Text.RegularExpressions.Regex.Matches(
                reader.ReadToEnd(), @"(?:^|,\s*)\.([\w-]+)(?=\s*[,{])", System.Text.RegularExpressions.RegexOptions.Multiline)
                .Select(static match => match.Groups[1].Value))
            {
                Assert.True(owners.TryAdd(name, file) || owners[name] == file, $"the class {name} has a style in {owners[name]} and in {file}");
            }
        }

        Assert.True(owners.Count > 50);
    }

    [Theory]
    [InlineData("example.com")]
    [InlineData("example.com:{port}")]
    [InlineData("127.0.0.1")]
    [InlineData("127.0.0.1:1")]
    [InlineData("10.0.0.1:{port}")]
    [InlineData("localhost.example.com:{port}")]
    public async Task A_host_that_is_not_this_machine_is_refused(string host)
    {
        var (status, text, _) = await GetAsync("/api/quorum", ("Host", host.Replace("{port}", $"{_server.Address.Port}", StringComparison.Ordinal)));
        Assert.Equal((HttpStatusCode.Forbidden, "This console only answers requests addressed to its own machine.\n"), (status, text));
    }

    [Theory]
    [InlineData("http://example.com")]
    [InlineData("https://127.0.0.1:{port}")]
    [InlineData("http://127.0.0.1:1")]
    [InlineData("null")]
    public async Task Cross_origin_requests_are_refused_including_Blazor_connections(string origin)
    {
        foreach (var path in new[] { "/", "/api/quorum", "/_blazor/negotiate?negotiateVersion=1" })
        {
            var (status, _, _) = await GetAsync(path, ("Origin", origin.Replace("{port}", $"{_server.Address.Port}", StringComparison.Ordinal)));
            Assert.Equal(HttpStatusCode.Forbidden, status);
        }
    }

    [Theory]
    [InlineData("localhost")]
    [InlineData("127.0.0.1")]
    public async Task Same_origin_requests_are_served_under_local_host_names(string name)
    {
        var host = $"{name}:{_server.Address.Port}";
        var (status, _, _) = await GetAsync("/api/quorum", ("Host", host), ("Origin", $"http://{host}"));
        Assert.Equal(HttpStatusCode.OK, status);
    }

    [Theory]
    [InlineData("localhost:19080", "localhost:19080", HttpStatusCode.OK)]
    [InlineData("127.0.0.1", "127.0.0.1", HttpStatusCode.OK)]
    [InlineData("example.com:19080", "example.com:19080", HttpStatusCode.Forbidden)]
    [InlineData("0.0.0.0:19080", "0.0.0.0:19080", HttpStatusCode.Forbidden)]
    [InlineData("localhost:19080", "localhost:3000", HttpStatusCode.Forbidden)]
    public async Task A_wildcard_takes_any_published_port_but_no_other_name_or_origin(string host, string origin, HttpStatusCode status)
    {
        await using var server = await ConsoleServer.StartAsync(
            new IPEndPoint(IPAddress.Any, 0), new ConsoleCluster([]), TimeProvider.System, NullLoggerFactory.Instance, null, Cancel);
        _client.DefaultRequestHeaders.Host = host;
        _client.DefaultRequestHeaders.Add("Origin", $"http://{origin}");

        using var response = await _client.GetAsync($"http://127.0.0.1:{server.Address.Port}/api/quorum", Cancel);

        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task The_API_matches_its_OpenAPI_document()
    {
        var (_, document, _) = await GetAsync("/api/openapi.json");
        var (status, text, _) = await GetAsync("/api/quorum?n=3,3&r=LOCAL_QUORUM&w=EACH_QUORUM&dead=1");

        var answer = JsonNode.Parse(text)!.AsObject();
        Assert.Equal((HttpStatusCode.OK, "strong", 1), (status, (string)answer["promise"]!, (int)answer["sureToMeet"]!));
        var get = JsonNode.Parse(document)!["paths"]!["/api/quorum"]!["get"]!;
        Assert.Equal(new ApiDocument(document).PropertiesOf("get", "/api/quorum", 200), answer.Select(static one => one.Key));
        Assert.Equal(["n", "r", "w", "from", "at", "up", "model", "remote", "dead"], get["parameters"]!.AsArray().Select(static one => (string)one!["name"]!));
        foreach (var parameter in get["parameters"]!.AsArray())
        {
            // Try the parameter's example, with two data centres so that every example is valid.
            var (one, said, _) = await GetAsync(
                $"/api/quorum?n=3,3&{(string)parameter!["name"]! switch { "n" => "", var name => $"{name}={Uri.EscapeDataString((string)parameter["example"]!)}" }}"
                .TrimEnd('&'));
            Assert.True(one == HttpStatusCode.OK, said);
        }
    }

    [Theory]
    [InlineData("?r=4", "R must be from 1 to 3, the number of replicas, not 4")]
    [InlineData("?w=0", "W = 0 would acknowledge a write that no replica has; W must be at least 1")]
    [InlineData("?n=3&n=5", "n appears more than once; for several data centres write n=3,3")]
    [InlineData("?model=w%3Dpareto(0.2,0.001);ars%3D1", "the shape of a Pareto delay must be at least 0.1: below that, its longest delays are not finite; not 'pareto(0.2,0.001)'")]
    [InlineData("?x=1", "there is no parameter 'x'; the parameters are at, dead, from, model, n, r, remote, up, w")]
    public async Task An_invalid_query_is_refused_with_its_problems(string query, string problem)
    {
        var (status, text, _) = await GetAsync("/api/quorum" + query);
        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Equal([problem], JsonNode.Parse(text)!["problems"]!.AsArray().Select(static one => (string)one!));
    }

    [Fact]
    public async Task Unknown_paths_return_404()
    {
        var paths = JsonNode.Parse((await GetAsync("/api/openapi.json")).Text)!["paths"]!.AsObject().Select(static path => path.Key).ToList();
        Assert.Equal(
            (HttpStatusCode.NotFound, $"Available paths: {string.Join(' ', paths)} /api/openapi.json\n"),
            (await GetAsync("/api/nothing")) is var (status, text, _) ? (status, text) : default);
        Assert.DoesNotContain(paths, static path => path.Contains("/lab", StringComparison.Ordinal));
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("/nothing")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("/assets/nothing.css")).Status);
    }

    [Fact]
    public async Task Without_a_development_cluster_there_is_no_lab()
    {
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("/lab")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("/api/lab")).Status);
        Assert.DoesNotContain("lab\"", (await GetAsync("/")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("/api/lab", (await GetAsync("/api/openapi.json")).Text, StringComparison.Ordinal);
        using var kill = await _client.PostAsync($"http://{_server.Address}/api/lab/nodes/node1/kill", null, Cancel);
        Assert.Equal(HttpStatusCode.NotFound, kill.StatusCode);
    }

    [Fact]
    public async Task An_unknown_page_returns_a_not_found_page()
    {
        var (status, text, _) = await GetAsync("/nothing");
        Assert.Equal(HttpStatusCode.NotFound, status);
        Assert.Contains("There is no such page", text, StringComparison.Ordinal);
        using var posted = await _client.PostAsync($"http://{_server.Address}/nothing", null, Cancel);
        Assert.Equal(HttpStatusCode.NotFound, posted.StatusCode);
    }

    [Fact]
    public async Task An_overlong_query_string_is_refused()
    {
        var query = "?n=" + new string('3', 5_000);
        var (status, page, headers) = await GetAsync("/" + query);
        Assert.Equal(HttpStatusCode.RequestUriTooLong, status);
        Assert.Contains("<h1>That link is too long</h1>", page, StringComparison.Ordinal);
        Assert.Contains("4,096 characters", page, StringComparison.Ordinal);
        Assert.Equal(RequestGuard.ContentPolicy, Assert.Single(headers.GetValues("Content-Security-Policy")));
        Assert.Equal(
            (HttpStatusCode.RequestUriTooLong, "A query string can have at most 4096 characters.\n"),
            (await GetAsync("/api/quorum" + query)) is var (refused, text, _) ? (refused, text) : default);
        Assert.Equal(HttpStatusCode.RequestUriTooLong, (await GetAsync("/?n=" + new string('3', 50_000))).Status);
    }

    [Fact]
    public async Task An_unsupported_method_returns_405_with_the_allowed_methods()
    {
        foreach (var (path, allowed) in new[] { ("/api/quorum", "GET"), ("/api/quorum/trial", "GET, POST, DELETE"), ("/api/openapi.json", "GET") })
        {
            using var answer = await _client.PutAsync($"http://{_server.Address}{path}", null, Cancel);
            Assert.Equal((HttpStatusCode.MethodNotAllowed, $"Allowed methods: {allowed}\n"), (answer.StatusCode, await answer.Content.ReadAsStringAsync(Cancel)));
            Assert.Equal(allowed.Split(", "), answer.Content.Headers.Allow);
        }
    }

    [Fact]
    public async Task Mutating_operations_document_their_security_headers()
    {
        var document = JsonNode.Parse((await GetAsync("/api/openapi.json")).Text)!;
        var schemes = document["components"]!["securitySchemes"]!.AsObject();
        var token = schemes["pageToken"]!;
        Assert.Equal(("apiKey", "header", "X-Coterie-Token"), ((string)token["type"]!, (string)token["in"]!, (string)token["name"]!));
        Assert.Equal("basic", (string)schemes["role"]!["scheme"]!);
        foreach (var (method, operation) in document["paths"]!.AsObject().SelectMany(static path => path.Value!.AsObject()))
        {
            Assert.Equal(method == "get" ? [] : new[] { "pageToken", "role" }, operation!["security"]?.AsArray().SelectMany(static one => one!.AsObject().Select(static pair => pair.Key)) ?? []);
        }
    }

    [Fact]
    public async Task A_port_in_use_is_reported()
    {
        var error = await Assert.ThrowsAsync<IOException>(() => ConsoleServer.StartAsync(_server.Address, new ConsoleCluster([]), TimeProvider.System, NullLoggerFactory.Instance, null, Cancel));
        Assert.Contains($"{_server.Address}", error.Message, StringComparison.Ordinal);
    }

    private async Task<(HttpStatusCode Status, string Text, System.Net.Http.Headers.HttpResponseHeaders Headers)> GetAsync(string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{_server.Address}{path}");
        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using var response = await _client.SendAsync(request, Cancel);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Cancel), response.Headers);
    }
}
