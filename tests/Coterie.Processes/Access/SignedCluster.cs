using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Access;

/// <summary>A cluster started with <c>coterie dev --auth</c>, and the credentials that the command printed.</summary>
internal sealed class SignedCluster(DevCluster dev, NodeClient cql, string password, string told) : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public DevCluster Dev => dev;

    public string Password => password;

    public SigningClient Root => ClientOf(told);

    /// <summary>Starts the cluster. Its audit log is the file <c>audit</c> in the data directory.</summary>
    public static async Task<SignedCluster> StartAsync(int nodes, string data)
    {
        var dev = await DevCluster.StartAsync(Addresses.First(), data, new Dictionary<string, string> { ["COTERIE__Audit__File"] = Path.Combine(data, "audit") }, "--auth", "--nodes", $"{nodes}");
        try
        {
            var password = (await dev.Supervisor.LineAsync("clients log in as root")).Split(' ')[8].TrimEnd(':');
            var told = await dev.Supervisor.LineAsync("DynamoDB's clients");
            var server = new CqlServer(dev.Cql(1)) { Credentials = new CqlCredentials("root", password) };
            return new SignedCluster(dev, await NodeClient.ConnectAsync(server, CancellationToken.None), password, told);
        }
        catch
        {
            await dev.DisposeAsync();
            throw;
        }
    }

    public string Endpoint(int node) => $"http://{dev.Cql(node).Address}:8000";

    public Task CqlAsync(string statement) => cql.AskAsync(statement);

    /// <summary>Runs <c>coterie access-key</c> as an operator who can read the first node's data directory.</summary>
    public Task<CommandResult> KeysAsync(params string[] arguments) => CoterieCommand.RunAsync(["access-key", .. arguments, "--data", Path.Combine(dev.Data, "node1")]);

    /// <summary>Runs <c>coterie access-key</c> as a role whose password is its name.</summary>
    public Task<CommandResult> KeysAsAsync(string role, params string[] arguments) =>
        CoterieCommand.RunAsync(["access-key", .. arguments, "--contact", dev.Admin(1).ToString(), "--user", role], $"{role}\n", []);

    /// <summary>Creates a role whose password is its name, and a key for it.</summary>
    public async Task<SigningClient> NewRoleAsync(string role)
    {
        await CqlAsync($"CREATE ROLE {role} WITH LOGIN = true AND PASSWORD = '{role}'");
        return ClientOf(await KeysAsync("create", role));
    }

    public SigningClient ClientOf(CommandResult created)
    {
        Assert.True(created.ExitCode == 0, created.ToString());
        return ClientOf(created.Output);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await cql.DisposeAsync();
        await dev.DisposeAsync();
    }

    private SigningClient ClientOf(string text)
    {
        return new SigningClient(_http, Endpoint(1), Value("AWS_ACCESS_KEY_ID="), Value("AWS_SECRET_ACCESS_KEY="));

        string Value(string start) => Assert.Single(text.Split(' ', '\n'), word => word.StartsWith(start, StringComparison.Ordinal))[start.Length..];
    }
}
