using System.Net;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Access;

namespace Coterie.Host.Tests.Access;

/// <summary>Access rules of the admin address when authentication is on. The test fails for a path that is not listed here.</summary>
public sealed class AdminAccessTests(GuardedNode guarded) : IClassFixture<GuardedNode>
{
    private const string Table = "?keyspace=shop&table=cart";

    /// <summary>
    /// The last column lists the local callers that get access: "nobody" is anonymous, ann has no permissions, ben reads a table, root is a superuser.
    /// </summary>
    private static readonly (string Method, string Path, AdminNeed Need, string Answered)[] Lines =
    [
        ("GET", "/healthz", AdminNeed.Nothing, "nobody ann ben root"),
        ("GET", "/readyz", AdminNeed.Nothing, "nobody ann ben root"),
        ("GET", "/metrics", AdminNeed.Metrics, "nobody ann ben root"),
        ("GET", "/api/status", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/recovery", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/new-connections", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/placement", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/processors", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/staleness", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/ring", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/replicas", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/format", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/snapshots", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/dropped", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/history", AdminNeed.Watching, "nobody ann ben root"),
        ("GET", "/api/self", AdminNeed.Login, "ann ben root"),
        ("GET", "/api/trees", AdminNeed.Reading, "ben root"),
        ("GET", "/api/trees/compare", AdminNeed.Reading, "ben root"),
        ("GET", "/api/trees/row", AdminNeed.Reading, "ben root"),
        ("GET", "/api/partitions", AdminNeed.Operating, "root"),
        ("POST", "/repair", AdminNeed.Operating, "root"),
        ("GET", "/repair/1", AdminNeed.Operating, "root"),
        ("POST", "/accept-loss", AdminNeed.Operating, "root"),
        ("POST", "/losses/accept", AdminNeed.Operating, "root"),
        ("POST", "/format/raise", AdminNeed.Operating, "root"),
        ("POST", "/leave", AdminNeed.Operating, "root"),
        ("POST", "/shrink", AdminNeed.Operating, "root"),
        ("POST", "/remove", AdminNeed.Operating, "root"),
        ("POST", "/reset-floors", AdminNeed.Operating, "root"),
        ("POST", "/compact", AdminNeed.Operating, "root"),
        ("POST", "/recover", AdminNeed.Operating, "root"),
        ("POST", "/take-over", AdminNeed.Operating, "root"),
        ("POST", "/declare-rollback", AdminNeed.Operating, "root"),
        ("POST", "/snapshot", AdminNeed.Operating, "root"),
        ("POST", "/snapshot/clear", AdminNeed.Operating, "root"),
        ("POST", "/import", AdminNeed.Operating, "root"),
        ("POST", "/export", AdminNeed.Operating, "root"),
        ("POST", "/undrop", AdminNeed.Operating, "root"),
        ("POST", "/backup", AdminNeed.Operating, "root"),
        ("POST", "/backup-check", AdminNeed.Operating, "root"),
        ("POST", "/backup-commit", AdminNeed.Operating, "root"),
        ("POST", "/backup-delete", AdminNeed.Operating, "root"),
        ("POST", "/backup-list", AdminNeed.Operating, "root"),
        ("POST", "/backup-pending", AdminNeed.Operating, "root"),
        ("POST", "/backup-turn", AdminNeed.Operating, "root"),
        ("POST", "/backup-verify", AdminNeed.Operating, "root"),
        ("POST", "/backup-hold", AdminNeed.Operating, "root"),
        ("POST", "/backup-keep", AdminNeed.Operating, "root"),
        ("POST", "/backup-part", AdminNeed.Operating, "root"),
        ("POST", "/restore", AdminNeed.Operating, "root"),
        ("POST", "/restore-slice", AdminNeed.Operating, "root"),
        ("POST", "/lab/diverge", AdminNeed.Operating, "root"),
        ("POST", "/lab/cable", AdminNeed.Operating, "root"),
        ("POST", "/lab/link", AdminNeed.Operating, "root"),
        ("POST", "/lab/disk", AdminNeed.Operating, "root"),
        ("POST", "/lab/clock", AdminNeed.Operating, "root"),

        // This path requires the operator secret from the data directory instead of a login.
        ("POST", "/role", AdminNeed.Presence, "nobody ann ben root"),

        // These paths require a login or the operator secret, and then check which role's keys are requested.
        ("POST", "/access-keys/create", AdminNeed.LoginOrPresence, "ann ben root"),
        ("POST", "/access-keys/list", AdminNeed.LoginOrPresence, "ann ben root"),
        ("POST", "/access-keys/revoke", AdminNeed.LoginOrPresence, "ann ben root"),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_path_enforces_its_required_permission()
    {
        using var root = new AdminClient(TimeSpan.FromSeconds(10), GuardedNode.Credentials("root"));
        var there = await Assert.ThrowsAsync<AdminRefusedException>(() => root.GetTextAsync(guarded.Admin, "/nothing", Cancel));
        Assert.Equal(
            there.Reason["Available paths: ".Length..].Split(' ').Append(AdminNeeds.Self).Order(StringComparer.Ordinal),
            Lines.Select(static line => line.Path).Where(static path => path != "/repair/1").Order(StringComparer.Ordinal));
        foreach (var (method, path, need, answered) in Lines)
        {
            Assert.Equal(need, AdminNeeds.Of(path));
            var found = new List<string>();
            foreach (var who in new[] { "nobody", "ann", "ben", "root" })
            {
                if (await AskAsync(who, method, path) is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
                {
                    found.Add(who);
                }
            }

            Assert.True(string.Join(' ', found) == answered, $"{method} {path} answered {string.Join(' ', found)}, not {answered}");
        }
    }

    [Fact]
    public async Task A_wrong_password_is_refused_without_triggering_a_browser_prompt()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{guarded.Admin}{AdminNeeds.Self}");
        request.Headers.Authorization = BasicCredentials.Header(new CqlCredentials("root", "no"));
        using var answer = await http.SendAsync(request, Cancel);
        Assert.Equal((HttpStatusCode.Unauthorized, "Bearer"), (answer.StatusCode, answer.Headers.WwwAuthenticate.ToString()));
    }

    [Fact]
    public async Task Operator_actions_are_audited()
    {
        using var root = new AdminClient(TimeSpan.FromSeconds(10), GuardedNode.Credentials("root"));
        await root.PostAsync(guarded.Admin, "/repair", new RepairRequest("shop", "cart"), RepairJson.Default.RepairRequest, RepairJson.Default.RepairBegun, Cancel);
        await guarded.AuditAsync("POST /repair");
    }

    /// <summary>The console forwards the browser's address with each login, so that password guessing is throttled and audited by that address.</summary>
    [Theory]
    [InlineData(true, "10.0.0.7:0")]
    [InlineData(false, "127.0.0.1:")]
    public async Task A_forwarded_client_address_is_trusted_only_with_the_operator_secret(bool knowsSecret, string from)
    {
        var role = $"role{knowsSecret}";
        var secret = knowsSecret ? OperatorFile.Read(guarded.DataDirectory).Secret : new string('0', 64);
        using var client = new AdminClient(TimeSpan.FromSeconds(10), new CqlCredentials(role, "no"), askedFor: new AskedFor(IPAddress.Parse("10.0.0.7"), secret));
        await Assert.ThrowsAsync<AdminRefusedException>(() => client.GetTextAsync(guarded.Admin, AdminNeeds.Self, Cancel));
        var lines = await guarded.AuditAsync(role);
        Assert.All(lines, line => Assert.Contains($"\"from\":\"{from}", line, StringComparison.Ordinal));
    }

    /// <summary>Prometheus sends a password with each request, and <c>coterie repair</c> does so five times a second.</summary>
    [Fact]
    public async Task A_password_sent_with_each_request_is_audited_as_one_login()
    {
        var from = new AskedFor(IPAddress.Parse("10.0.0.8"), OperatorFile.Read(guarded.DataDirectory).Secret);
        using var ann = new AdminClient(TimeSpan.FromSeconds(10), GuardedNode.Credentials("ann"), askedFor: from);
        for (var i = 0; i < 3; i++)
        {
            await ann.GetTextAsync(guarded.Admin, AdminNeeds.Self, Cancel);
        }

        // Once this later event is in the audit log, all earlier events are too.
        using var last = new AdminClient(TimeSpan.FromSeconds(10), new CqlCredentials("last", "no"), askedFor: from);
        await Assert.ThrowsAsync<AdminRefusedException>(() => last.GetTextAsync(guarded.Admin, AdminNeeds.Self, Cancel));
        await guarded.AuditAsync("last");
        Assert.Single(await guarded.AuditAsync("ann"), static line => line.Contains("10.0.0.8", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_role_created_without_CQL_is_audited() => Assert.Single(await guarded.AuditAsync("coterie role create root"));

    /// <summary>Returns the status of a request. POST bodies are not even JSON, so an authorized request is rejected as invalid.</summary>
    private async Task<HttpStatusCode> AskAsync(string who, string method, string path)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{guarded.Admin}{path}{(path.StartsWith("/api/trees", StringComparison.Ordinal) ? Table : "")}");
        request.Headers.Authorization = who == "nobody" ? null : BasicCredentials.Header(GuardedNode.Credentials(who));
        request.Content = method == "POST" ? new StringContent("nothing", Encoding.UTF8, "application/json") : null;
        using var answer = await http.SendAsync(request, Cancel);
        return answer.StatusCode;
    }
}
