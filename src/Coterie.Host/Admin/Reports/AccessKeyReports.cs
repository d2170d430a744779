using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.AccessKeys;

/// <summary>The paths to which an <see cref="AccessKeyRequest"/> is posted.</summary>
public static class AccessKeyPaths
{
    public const string Create = "/access-keys/create";
    public const string List = "/access-keys/list";
    public const string Revoke = "/access-keys/revoke";
}

/// <param name="Role">The role whose key to create or whose keys to list. If null, all keys visible to the caller are listed.</param>
/// <param name="Id">The id of the key to revoke.</param>
/// <param name="Secret">The secret from the node's data directory, used instead of a login.</param>
public sealed record AccessKeyRequest(string? Role = null, string? Id = null, string? Secret = null)
{
    /// <summary>Omits the secret, which a record's default ToString would print.</summary>
    public override string ToString() => $"{Role}{Id}";
}

/// <summary>A newly created access key. This is the only time that its secret is returned.</summary>
/// <param name="Warning">Names the nodes that do not have the key yet. Null if all do.</param>
public sealed record CreatedAccessKey(string Id, string Secret, string? Warning)
{
    /// <summary>Omits the secret, which a record's default ToString would print.</summary>
    public override string ToString() => Id;
}

/// <param name="Warning">Names the nodes that have not applied the revocation and still accept the key. Null if all have.</param>
public sealed record RevokedAccessKey(string Role, string? Warning);

/// <param name="Problem">Why the responding node would reject the key, or null if it would accept it.</param>
public sealed record AccessKeyReport(string Id, string Role, DateTimeOffset CreatedAt, string? Problem);

public sealed record AccessKeysReport(IReadOnlyList<AccessKeyReport> Keys);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, AllowDuplicateProperties = false)]
[JsonSerializable(typeof(AccessKeyRequest))]
[JsonSerializable(typeof(CreatedAccessKey))]
[JsonSerializable(typeof(RevokedAccessKey))]
[JsonSerializable(typeof(AccessKeysReport))]
public sealed partial class AccessKeyJson : JsonSerializerContext;
