using System.Net;
using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Admin.AccessKeys;

namespace Coterie.Cli.Roles;

/// <summary>A client for one node's access-key endpoints. Requests throw <see cref="IOException"/> if refused or unanswered.</summary>
/// <param name="secret">The operator secret from the node's data directory, or null if the client logs in instead.</param>
internal sealed class AccessKeyClient(AdminClient client, IPEndPoint admin, string? secret, CancellationToken cancellationToken)
{
    /// <summary>Creates a client for the node that runs in the given data directory.</summary>
    public static AccessKeyClient Of(string dataDirectory, AdminClient client, CancellationToken cancellationToken)
    {
        var node = OperatorFile.Read(dataDirectory);
        return new AccessKeyClient(client, IPEndPoint.Parse(node.Admin), node.Secret, cancellationToken);
    }

    /// <summary>Formats a key as the environment variables that AWS SDKs read.</summary>
    public static string[] Variables(CreatedAccessKey key) => [$"AWS_ACCESS_KEY_ID={key.Id}", $"AWS_SECRET_ACCESS_KEY={key.Secret}"];

    public Task<CreatedAccessKey> CreateAsync(string role) => PostAsync(AccessKeyPaths.Create, new AccessKeyRequest(role), AccessKeyJson.Default.CreatedAccessKey);

    public Task<AccessKeysReport> ListAsync(string? role) => PostAsync(AccessKeyPaths.List, new AccessKeyRequest(role), AccessKeyJson.Default.AccessKeysReport);

    public Task<RevokedAccessKey> RevokeAsync(string id) => PostAsync(AccessKeyPaths.Revoke, new AccessKeyRequest(Id: id), AccessKeyJson.Default.RevokedAccessKey);

    private Task<T> PostAsync<T>(string path, AccessKeyRequest request, JsonTypeInfo<T> type) =>
        client.PostAsync(admin, path, request with { Secret = secret }, AccessKeyJson.Default.AccessKeyRequest, type, cancellationToken);
}
