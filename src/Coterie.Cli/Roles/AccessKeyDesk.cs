using System.Net;
using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Admin.AccessKeys;

namespace Coterie.Cli.Roles;

/// <summary>Asks one node about access keys. Every method throws an <see cref="IOException"/> if the node refuses or does not answer.</summary>
/// <param name="secret">Of the node's data directory; null: the client logs in.</param>
internal sealed class AccessKeyDesk(AdminClient client, IPEndPoint admin, string? secret, CancellationToken cancellationToken)
{
    /// <summary>Longer than a node takes to change the metadata and to give up on the nodes that do not answer.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(30);

    /// <summary>That of the node that runs in this data directory.</summary>
    public static AccessKeyDesk Of(string dataDirectory, AdminClient client, CancellationToken cancellationToken)
    {
        var node = OperatorFile.Read(dataDirectory);
        return new AccessKeyDesk(client, IPEndPoint.Parse(node.Admin), node.Secret, cancellationToken);
    }

    /// <summary>What SDKs read from their environment.</summary>
    public static string[] Variables(CreatedAccessKey key) => [$"AWS_ACCESS_KEY_ID={key.Id}", $"AWS_SECRET_ACCESS_KEY={key.Secret}"];

    public Task<CreatedAccessKey> CreateAsync(string role) => PostAsync(AccessKeyPaths.Create, new AccessKeyRequest(role), AccessKeyJson.Default.CreatedAccessKey);

    public Task<AccessKeysReport> ListAsync(string? role) => PostAsync(AccessKeyPaths.List, new AccessKeyRequest(role), AccessKeyJson.Default.AccessKeysReport);

    public Task<RevokedAccessKey> RevokeAsync(string id) => PostAsync(AccessKeyPaths.Revoke, new AccessKeyRequest(Id: id), AccessKeyJson.Default.RevokedAccessKey);

    private Task<T> PostAsync<T>(string path, AccessKeyRequest request, JsonTypeInfo<T> type) =>
        client.PostAsync(admin, path, request with { Secret = secret }, AccessKeyJson.Default.AccessKeyRequest, type, cancellationToken);
}
