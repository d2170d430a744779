using Coterie.Model.Metadata.Access;
using Coterie.Protocol;

namespace Coterie.Server.Tests.Fixtures;

/// <summary>A cluster with authentication enabled and a superuser role.</summary>
internal sealed class GuardedCluster : IAsyncDisposable
{
    public const string Superuser = "root";

    private GuardedCluster(TestCluster cluster) => Cluster = cluster;

    public TestCluster Cluster { get; }

    public static async Task<GuardedCluster> StartAsync(int nodes = 1, TimeProvider? time = null)
    {
        var guarded = new GuardedCluster(await TestCluster.StartAsync(nodes, static options => options with { NeedsLogin = true }, time));
        var settings = new RoleSettings(CanLogin: true, IsSuperuser: true, await guarded.Cluster.Passwords.HashAsync(Superuser), DateTimeOffset.UnixEpoch);
        await guarded.Cluster.Nodes[0].MetadataChanger!.ChangeAsync(new CreateRole(Superuser, Guid.NewGuid(), settings, IfNotExists: false), CancellationToken.None);
        return guarded;
    }

    /// <summary>A client that has logged in; the password is the name.</summary>
    public async Task<TestClient> ConnectAsync(string name = Superuser, byte version = ProtocolVersions.V4)
    {
        var client = await ConnectRawAsync(version);
        Assert.Equal(Opcode.AuthSuccess, (await client.LogInAsync(name, name)).Opcode);
        return client;
    }

    /// <summary>A client that has received AUTHENTICATE but not logged in.</summary>
    public async Task<TestClient> ConnectRawAsync(byte version = ProtocolVersions.V4)
    {
        var client = await Cluster.ConnectRawAsync(version: version);
        await client.StartAsync(needsLogin: true);
        return client;
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
