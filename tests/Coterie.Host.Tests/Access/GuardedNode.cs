using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Testing;

namespace Coterie.Host.Tests.Access;

/// <summary>A node whose clients log in: root may do everything, ben reads shop.cart, ann may do nothing.</summary>
public sealed class GuardedNode : IAsyncLifetime
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-guarded-");
    private CoterieCluster? _cluster;

    public IPEndPoint Cql => _cluster!.Nodes[0].ContactPoint;

    public IPEndPoint Admin => _cluster!.Nodes[0].AdminAddress;

    public string DataDirectory => Path.Combine(_directory.FullName, "data");

    private string AuditPath => Path.Combine(_directory.FullName, "audit");

    /// <summary>Waits until the audit log has a line with this role or text, and returns all such lines.</summary>
    public async Task<IReadOnlyList<string>> AuditAsync(string word)
    {
        while (true)
        {
            var lines = File.Exists(AuditPath) ? (await File.ReadAllLinesAsync(AuditPath, Cancel)).Where(line => line.Contains($"\"{word}\"", StringComparison.Ordinal)).ToList() : [];
            if (lines.Count > 0)
            {
                return lines;
            }

            await Task.Yield();
        }
    }

    public static CqlCredentials Credentials(string role) => new(role, $"of {role}");

    public async ValueTask InitializeAsync()
    {
        var first = Path.Combine(_directory.FullName, "first");
        await File.WriteAllTextAsync(first, Credentials("root").Password);
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions
        {
            Nodes = 1,
            Settings = new Dictionary<string, string>
            {
                ["Authentication:Enabled"] = "true", ["Authentication:FirstRoleFile"] = first, ["Lab:Enabled"] = "true",
                ["Audit:File"] = AuditPath, ["DataDirectory"] = DataDirectory, ["Authentication:FirstRoleName"] = "root",
            },
        });
        await using var root = await ConnectAsync(new CqlServer(Cql) { Credentials = Credentials("root") });
        foreach (var statement in new[]
        {
            "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
            "CREATE TABLE shop.cart (id int PRIMARY KEY, v text)",
            $"CREATE ROLE ann WITH LOGIN = true AND PASSWORD = '{Credentials("ann").Password}'",
            $"CREATE ROLE ben WITH LOGIN = true AND PASSWORD = '{Credentials("ben").Password}'",
            "GRANT SELECT ON shop.cart TO ben",
        })
        {
            await root.QueryAsync(statement, ConsistencyLevel.Quorum, Cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        _directory.Delete(recursive: true);
    }

    /// <summary>Retries the login, because the node creates the first role after it starts serving clients.</summary>
    private static async Task<NodeClient> ConnectAsync(CqlServer server)
    {
        while (true)
        {
            try
            {
                return await NodeClient.ConnectAsync(server, Cancel);
            }
            catch (CqlErrorException)
            {
                // The role does not exist yet. The node delays each refusal, so this loop does not spin.
            }
        }
    }
}
