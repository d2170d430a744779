using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Coterie.Clients.Cql;
using Coterie.Host.Admin.Access;
using Coterie.Model.Consistency;
using Coterie.Host.Tests.Access;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Query;
using Coterie.WebConsole.Tests.Lab;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.WebConsole.Tests.Access;

/// <summary>Tests the console's access control: root may do everything, ben may read shop.cart, ann has no permissions.</summary>
/// <remarks>Each test has its own node, because one test's wrong passwords would throttle the logins of the next.</remarks>
public sealed class ConsoleAccessTests : IAsyncLifetime
{
    private const string Everybody = "ann ben root";

    /// <summary>The roles that may call each endpoint. An API path that is missing here fails the test.</summary>
    private static readonly (string Method, string Path, string Asked, string Answered)[] Lines =
    [
        ("GET", "/api/quorum", "?n=3&r=2&w=2", Everybody),
        ("GET", "/api/quorum/trial", "", Everybody),

        // A trial writes with the role's own credentials, and only that role or a superuser stops it. None runs here.
        ("POST", "/api/quorum/trial", "?trials=no", Everybody),
        ("DELETE", "/api/quorum/trial", "", Everybody),
        ("POST", "/api/quorum/trial/stale-read", "", "root"),
        ("GET", "/api/cluster", "", Everybody),
        ("GET", "/api/cluster/key", "?table=shop.cart&key=1", Everybody),
        ("GET", "/api/metrics", "", Everybody),
        ("GET", "/api/schema", "", Everybody),
        ("GET", "/api/schema/{keyspace}/{table}", "/api/schema/shop/cart", Everybody),
        ("POST", "/api/query", """{"statement":"SELECT * FROM shop.cart"}""", "ben root"),
        ("GET", "/api/repair", "", Everybody),
        ("GET", "/api/repair/tree", "?table=shop.cart&left=1&right=2", "ben root"),
        ("GET", "/api/repair/row", "?table=shop.cart&left=1&right=2&partition=00", "ben root"),
        ("POST", "/api/repair/run", "?table=shop.cart", "root"),
        ("GET", "/api/repair/lab", "", "root"),
        ("POST", "/api/repair/lab/diverge", "?net=no", "root"),
        ("POST", "/api/repair/lab/start", "", "root"),
        ("POST", "/api/repair/lab/read", "", "root"),
        ("GET", "/api/lab", "", "root"),
        ("POST", "/api/lab/stream", "?workload=no", "root"),
        ("DELETE", "/api/lab/stream", "", "root"),
        ("POST", "/api/lab/check", "", "root"),
        ("POST", "/api/lab/cart", "", "root"),
        ("POST", "/api/lab/regions", "", "root"),
        ("POST", "/api/lab/nodes/{name}/{action}", "/api/lab/nodes/none/kill", "root"),
    ];

    private readonly GuardedNode _guarded = new();
    private readonly LaterTime _time = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, UseCookies = false });
    private ConsoleServer _server = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _guarded.InitializeAsync();
        _server = await ConsoleServer.StartAsync(
            new IPEndPoint(IPAddress.Loopback, 0),
            new ConsoleCluster([new ConsoleNode("node1", _guarded.Cql, _guarded.Admin)]) { NeedsLogin = true },
            _time,
            NullLoggerFactory.Instance,
            new FakeNodes(),
            Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        await _guarded.DisposeAsync();
    }

    [Fact]
    public async Task Each_API_path_admits_the_right_roles()
    {
        var (served, document, _) = await SendAsync("GET", "/api/openapi.json", GuardedNode.Credentials("ann"));
        Assert.True(served == HttpStatusCode.OK, document);
        var described = JsonNode.Parse(document)!["paths"]!.AsObject().SelectMany(static path => path.Value!.AsObject().Select(method => $"{method.Key.ToUpperInvariant()} {path.Key}"));
        Assert.Equal(described.Order(StringComparer.Ordinal), Lines.Select(static line => $"{line.Method} {line.Path}").Order(StringComparer.Ordinal));
        foreach (var (method, path, asked, answered) in Lines)
        {
            var found = new List<string>();
            foreach (var who in new[] { "nobody", "ann", "ben", "root" })
            {
                var (status, _, _) = await SendAsync(
                    method,
                    asked.StartsWith('/') ? asked : asked.StartsWith('?') ? path + asked : path,
                    who == "nobody" ? null : GuardedNode.Credentials(who),
                    asked.StartsWith('{') ? asked : null);
                if (status is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
                {
                    found.Add(who);
                }
            }

            Assert.True(string.Join(' ', found) == answered, $"{method} {path} answered {string.Join(' ', found)}, not {answered}");
        }
    }

    [Fact]
    public async Task A_role_that_may_create_keyspaces_stops_its_own_trial_and_another_role_does_not()
    {
        const string Trial = "/api/quorum/trial?n=1&trials=5000";
        var (ann, ben) = (GuardedNode.Credentials("ann"), GuardedNode.Credentials("ben"));
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync("POST", Trial, ann)).Status);
        await SendAsync("POST", "/api/query", GuardedNode.Credentials("root"), """{"statement":"GRANT CREATE ON ALL KEYSPACES TO ann"}""");

        Assert.Equal(HttpStatusCode.OK, (await SendAsync("POST", Trial, ann)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync("DELETE", Trial, ben)).Status);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync("DELETE", Trial, ann)).Status);
    }

    [Theory]
    [InlineData("/cluster?x=1", "/cluster?x=1")]
    [InlineData("//elsewhere.example/", "/")]
    [InlineData("/\\elsewhere.example/", "/")]
    [InlineData("https://elsewhere.example/", "/")]
    [InlineData("/é", "/")]
    [InlineData("", "/")]
    public async Task Login_redirects_to_the_requested_page_only_if_it_is_local(string wanted, string sent)
    {
        var (status, _, away) = await SendAsync("GET", "/cluster?x=1");
        Assert.Equal((HttpStatusCode.Redirect, "/login?next=%2Fcluster%3Fx%3D1"), (status, away.Location?.OriginalString));
        var (entered, _, headers) = await LogInAsync("ben", GuardedNode.Credentials("ben").Password, wanted);
        Assert.Equal((HttpStatusCode.Redirect, sent), (entered, headers.Location?.OriginalString));
        Assert.Equal(HttpStatusCode.OK, (await SendAsync("GET", "/cluster", cookie: CookieOf(headers))).Status);
    }

    [Fact]
    public async Task A_wrong_password_shows_an_error_and_gives_no_session()
    {
        var (status, page, headers) = await LogInAsync("ben", "another", "");
        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("role=\"alert\"", page, StringComparison.Ordinal);
        Assert.False(headers.Contains("Set-Cookie"));
    }

    [Fact]
    public async Task Logging_out_ends_the_session()
    {
        var cookie = CookieOf((await LogInAsync("ben", GuardedNode.Credentials("ben").Password, "")).Headers);
        Assert.Equal(HttpStatusCode.Redirect, (await SendAsync("POST", "/logout", cookie: cookie)).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await SendAsync("GET", "/api/schema", cookie: cookie)).Status);
    }

    [Fact]
    public async Task Logging_out_without_a_session_redirects_to_login()
    {
        var (status, _, headers) = await SendAsync("POST", "/logout");
        Assert.Equal((HttpStatusCode.Redirect, "/login"), (status, headers.Location?.OriginalString));
    }

    /// <summary>The password may be right, so the error must not suggest trying another one.</summary>
    [Fact]
    public async Task An_unreachable_cluster_is_not_reported_as_a_wrong_password()
    {
        await using var alone = await ConsoleServer.StartAsync(
            new IPEndPoint(IPAddress.Loopback, 0), new ConsoleCluster([]) { NeedsLogin = true }, _time, NullLoggerFactory.Instance, lab: null, Cancel);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{alone.Address}/api/schema");
        request.Headers.Authorization = BasicCredentials.Header(GuardedNode.Credentials("ben"));
        using var answer = await _client.SendAsync(request, Cancel);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
        Assert.Contains("not connected to a cluster", await answer.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_overlong_link_redirects_to_login_without_a_return_address()
    {
        var (_, _, headers) = await SendAsync("GET", $"/?{new string('&', 2_000)}");
        Assert.Equal("/login", headers.Location?.OriginalString);
    }

    [Fact]
    public async Task A_node_that_does_not_answer_is_not_asked_first_again()
    {
        var first = new FirstNode();
        var cluster = new ConsoleCluster([new ConsoleNode("gone", _guarded.Cql, new IPEndPoint(IPAddress.Loopback, 1)), new ConsoleNode("node1", _guarded.Cql, _guarded.Admin)]);
        var sessions = new Sessions(cluster, first, new EphemeralDataProtectionProvider(), _time, NullLogger<Sessions>.Instance);
        Assert.NotNull((await sessions.OpenAsync(GuardedNode.Credentials("ben"), null, Cancel)).Session);
        Assert.Equal(1, first.Of(cluster.Nodes.Count));
    }

    [Fact]
    public async Task A_session_ends_after_an_hour_without_use()
    {
        var cookie = CookieOf((await LogInAsync("ben", GuardedNode.Credentials("ben").Password, "")).Headers);
        _time.Pass(TimeSpan.FromMinutes(50));
        Assert.Equal(HttpStatusCode.OK, (await SendAsync("GET", "/api/schema", cookie: cookie)).Status);
        _time.Pass(TimeSpan.FromMinutes(70));
        Assert.Equal(HttpStatusCode.Unauthorized, (await SendAsync("GET", "/api/schema", cookie: cookie)).Status);
    }

    [Fact]
    public async Task A_session_ends_when_its_role_is_dropped_even_if_the_role_is_recreated()
    {
        await using var root = await NodeClient.ConnectAsync(new CqlServer(_guarded.Cql) { Credentials = GuardedNode.Credentials("root") }, Cancel);
        await root.QueryAsync("CREATE ROLE eve WITH LOGIN = true AND PASSWORD = 'eve'", ConsistencyLevel.Quorum, Cancel);
        var cookie = CookieOf((await LogInAsync("eve", "eve", "")).Headers);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync("GET", "/api/schema", cookie: cookie)).Status);

        await root.QueryAsync("DROP ROLE eve", ConsistencyLevel.Quorum, Cancel);
        await root.QueryAsync("CREATE ROLE eve WITH LOGIN = true AND PASSWORD = 'another'", ConsistencyLevel.Quorum, Cancel);
        _time.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal(HttpStatusCode.Unauthorized, (await SendAsync("GET", "/api/schema", cookie: cookie)).Status);
    }

    /// <summary>Otherwise an open page would keep the lab, which checks the role only when it opens.</summary>
    [Fact]
    public async Task A_session_ends_when_its_role_is_no_longer_a_superuser()
    {
        var server = new CqlServer(_guarded.Cql) { Credentials = GuardedNode.Credentials("root") };
        await NodeClient.ExecuteAsync(server, "CREATE ROLE sue WITH LOGIN = true AND SUPERUSER = true AND PASSWORD = 'sue'", Cancel);
        var cookie = CookieOf((await LogInAsync("sue", "sue", "")).Headers);
        await NodeClient.ExecuteAsync(server, "ALTER ROLE sue WITH SUPERUSER = false", Cancel);
        _time.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal(HttpStatusCode.Unauthorized, (await SendAsync("GET", "/api/schema", cookie: cookie)).Status);
    }

    /// <summary>Otherwise a client that disconnects once a minute would keep its session for the maximum lifetime.</summary>
    [Fact]
    public async Task Disconnecting_during_a_role_check_does_not_extend_the_session()
    {
        await using var root = await NodeClient.ConnectAsync(new CqlServer(_guarded.Cql) { Credentials = GuardedNode.Credentials("root") }, Cancel);
        await root.QueryAsync("CREATE ROLE dan WITH LOGIN = true AND PASSWORD = 'dan'", ConsistencyLevel.Quorum, Cancel);
        var cookie = CookieOf((await LogInAsync("dan", "dan", "")).Headers);
        await root.QueryAsync("DROP ROLE dan", ConsistencyLevel.Quorum, Cancel);
        _time.Pass(TimeSpan.FromMinutes(1));

        // The node delays its reply to a wrong password, but by much less than the check interval.
        var began = _time.GetTimestamp();
        using var hangingUp = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        hangingUp.CancelAfter(TimeSpan.FromMilliseconds(100));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => SendAsync("GET", "/api/schema", cookie: cookie, cancellationToken: hangingUp.Token));
        while ((await SendAsync("GET", "/api/schema", cookie: cookie)).Status != HttpStatusCode.Unauthorized)
        {
            Assert.True(_time.GetElapsedTime(began) < Sessions.BetweenChecks / 2, "the session goes on");
        }
    }

    /// <summary>Otherwise a forged request (CSRF) could act with the user's session.</summary>
    [Fact]
    public async Task A_session_changes_nothing_without_the_token_of_a_page()
    {
        const string Statement = """{"statement":"SELECT * FROM shop.cart"}""";
        var cookie = CookieOf((await LogInAsync("ben", GuardedNode.Credentials("ben").Password, "")).Headers);
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync("POST", "/api/query", body: Statement, cookie: cookie)).Status);
        var token = Regex.Match((await SendAsync("GET", "/", cookie: cookie)).Text, "name=\"coterie-token\" content=\"([^\"]+)\"").Groups[1].Value;
        Assert.Equal(HttpStatusCode.OK, (await SendAsync("POST", "/api/query", body: Statement, cookie: cookie, token: token)).Status);
    }

    [Theory]
    [InlineData("ben", false)]
    [InlineData("root", true)]
    public async Task Only_a_superuser_has_the_lab(string role, bool hasLab)
    {
        var cookie = CookieOf((await LogInAsync(role, GuardedNode.Credentials(role).Password, "")).Headers);
        Assert.Equal(hasLab, (await SendAsync("GET", "/", cookie: cookie)).Text.Contains("href=\"lab\"", StringComparison.Ordinal));
    }

    private static string CookieOf(System.Net.Http.Headers.HttpResponseHeaders headers)
    {
        var cookie = Assert.Single(headers.GetValues("Set-Cookie"));
        Assert.Contains("httponly", cookie, StringComparison.OrdinalIgnoreCase);
        return cookie.Split(';')[0];
    }

    private async Task<(HttpStatusCode Status, string Text, System.Net.Http.Headers.HttpResponseHeaders Headers)> LogInAsync(string name, string password, string next)
    {
        using var form = new FormUrlEncodedContent(new Dictionary<string, string> { ["name"] = name, ["password"] = password, ["next"] = next });
        using var response = await _client.PostAsync($"http://{_server.Address}/login", form, Cancel);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Cancel), response.Headers);
    }

    private async Task<(HttpStatusCode Status, string Text, System.Net.Http.Headers.HttpResponseHeaders Headers)> SendAsync(
        string method, string path, CqlCredentials? by = null, string? body = null, string? cookie = null, string? token = null, CancellationToken? cancellationToken = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{_server.Address}{path}");
        request.Headers.Authorization = by is null ? null : BasicCredentials.Header(by);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        foreach (var (header, value) in new[] { ("Cookie", cookie), ("X-Coterie-Token", token) })
        {
            if (value is not null)
            {
                request.Headers.TryAddWithoutValidation(header, value);
            }
        }

        using var response = await _client.SendAsync(request, cancellationToken ?? Cancel);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Cancel), response.Headers);
    }

    /// <summary>The real clock, with an offset that a test can advance.</summary>
    private sealed class LaterTime : TimeProvider
    {
        private TimeSpan _ahead;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _ahead;

        public void Pass(TimeSpan time) => _ahead += time;
    }
}
