using System.Text;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata.Access;
using Coterie.Server.Access;

namespace Coterie.Simulator.Cluster;

/// <summary>The clients' login role. It may do anything in all keyspaces but is no superuser, so each statement is checked.</summary>
internal sealed class SimulatedRole : IPasswordHasher
{
    private const string Name = "client";

    public static byte[] Token { get; } = Encoding.UTF8.GetBytes($"\0{Name}\0{Name}");

    public static async Task MakeAsync(IMetadataChanger metadata)
    {
        var settings = new RoleSettings(CanLogin: true, IsSuperuser: null, HashOf(Name), DateTimeOffset.UnixEpoch);
        await metadata.ChangeAsync(new CreateRole(Name, new Guid(1, 0, 0, new byte[8]), settings, IfNotExists: true), CancellationToken.None);
        await metadata.ChangeAsync(new ChangePermissions(Resource.AllKeyspaces.Applicable, Resource.AllKeyspaces, Name, IsRevoked: false), CancellationToken.None);
    }

    public ValueTask<string> HashAsync(string password) => new(HashOf(password));

    public ValueTask<bool> VerifyAsync(string password, string hash) => new(hash == HashOf(password));

    public string? Problem(string hash) => null;

    private static string HashOf(string password) => $"hash of {password}";
}
