using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.AccessKeys;

/// <summary>Where an <see cref="AccessKeyRequest"/> is posted.</summary>
public static class AccessKeyPaths
{
    public const string Create = "/access-keys/create";
    public const string List = "/access-keys/list";
    public const string Revoke = "/access-keys/revoke";
}

/// <param name="Role">Whose key is to be created, or whose keys are to be listed; a list without it has all that the caller may see.</param>
/// <param name="Id">Of the key that is to be revoked.</param>
/// <param name="Secret">Of the node's data directory, in the place of a login.</param>
public sealed record AccessKeyRequest(string? Role = null, string? Id = null, string? Secret = null)
{
    /// <summary>A record would print the secret.</summary>
    public override string ToString() => $"{Role}{Id}";
}

/// <summary>The only time that the secret is told.</summary>
/// <param name="Warning">Which nodes have not heard of it yet; null: all have.</param>
public sealed record CreatedAccessKey(string Id, string Secret, string? Warning)
{
    /// <summary>A record would print the secret.</summary>
    public override string ToString() => Id;
}

/// <param name="Warning">Which nodes have not heard of it yet, and still accept the key; null: all have.</param>
public sealed record RevokedAccessKey(string Role, string? Warning);

/// <param name="Problem">Why the node that was asked would not accept it; null: it would.</param>
public sealed record AccessKeyReport(string Id, string Role, DateTimeOffset CreatedAt, string? Problem);

public sealed record AccessKeysReport(IReadOnlyList<AccessKeyReport> Keys);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, AllowDuplicateProperties = false)]
[JsonSerializable(typeof(AccessKeyRequest))]
[JsonSerializable(typeof(CreatedAccessKey))]
[JsonSerializable(typeof(RevokedAccessKey))]
[JsonSerializable(typeof(AccessKeysReport))]
public sealed partial class AccessKeyJson : JsonSerializerContext;
