using Coterie.Model.Metadata.Access;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Access;

/// <summary>A role's request limits as seen by its clients.</summary>
public sealed class RoleLimitTests
{
    [Fact]
    public async Task A_roles_connections_share_its_limits_and_new_limits_apply_at_once()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var root = await cluster.ConnectAsync();
        await Schema.CreateAsync(root);
        (await root.QueryAsync("CREATE ROLE app WITH PASSWORD = 'app' AND LOGIN = true AND OPTIONS = {'requests_per_second': 1}")).ExpectVoid();
        (await root.QueryAsync("GRANT SELECT ON KEYSPACE k TO app")).ExpectVoid();
        await using var one = await cluster.ConnectAsync("app");
        await using var other = await cluster.ConnectAsync("app");
        Assert.False((await one.QueryAsync("SELECT * FROM k.t")).IsError);

        // The role's connections share one request per second, so one of these is refused. Drivers' system queries are never refused.
        var answers = await Task.WhenAll(one.QueryAsync("SELECT * FROM k.t"), other.QueryAsync("SELECT * FROM k.t"));
        Assert.Contains(answers, static answer => answer.IsError && answer.Error() == (ErrorCode.Overloaded, "The role app has asked for more than its 1 requests a second at this node"));
        Assert.False((await other.QueryAsync("SELECT key FROM system.local")).IsError);
        Assert.False((await root.QueryAsync("SELECT * FROM k.t")).IsError);
        var (role, delayed, refused) = Assert.Single(cluster.Cluster.Nodes[0].RoleRequests);
        Assert.Equal("app", role);
        Assert.InRange(refused, 1, delayed);

        Assert.Equal((ErrorCode.Unauthorized, "You aren't allowed to alter OPTIONS"), (await one.QueryAsync("ALTER ROLE app WITH OPTIONS = {}")).Error());
        (await root.QueryAsync("ALTER ROLE app WITH OPTIONS = {'requests_in_flight': '1000'}")).ExpectVoid();
        for (var i = 0; i < 20; i++)
        {
            Assert.False((await one.QueryAsync("SELECT * FROM k.t")).IsError);
        }
    }

    [Fact]
    public async Task The_limits_of_a_role_are_listed_with_it()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var root = await cluster.ConnectAsync();
        (await root.QueryAsync("CREATE ROLE app WITH OPTIONS = {'requests_per_second': 1000, 'requests_in_flight': '64'}")).ExpectVoid();
        Assert.Equal("requests_in_flight 64, requests_per_second 1000", await ListedAsync(root));
        (await root.QueryAsync("ALTER ROLE app WITH LOGIN = true")).ExpectVoid();
        Assert.Equal("requests_in_flight 64, requests_per_second 1000", await ListedAsync(root));
        (await root.QueryAsync("ALTER ROLE app WITH OPTIONS = {'requests_per_second': 5}")).ExpectVoid();
        Assert.Equal("requests_per_second 5", await ListedAsync(root));
        (await root.QueryAsync("ALTER ROLE app WITH OPTIONS = {}")).ExpectVoid();
        Assert.Equal("", await ListedAsync(root));
        Assert.Equal(RoleLimits.None, cluster.Cluster.Nodes[0].Metadata.Roles["app"].RequestLimits);
    }

    private static async Task<string> ListedAsync(TestClient client)
    {
        var options = (await client.QueryAsync("LIST ROLES OF app")).Rows().Rows.Single()[3]!;
        var reader = new Coterie.Model.Wire.ByteReader(options);
        var listed = new List<string>();
        for (var left = (int)reader.ReadUInt32(); left > 0; left--)
        {
            listed.Add($"{Text(ref reader)} {Text(ref reader)}");
        }

        return string.Join(", ", listed);

        static string Text(ref Coterie.Model.Wire.ByteReader reader) => System.Text.Encoding.UTF8.GetString(reader.ReadBytes((int)reader.ReadUInt32()));
    }
}
