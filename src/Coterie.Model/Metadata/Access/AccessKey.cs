using System.Collections.Immutable;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Access;

/// <summary>A role's key for signing DynamoDB API requests. Verification needs the secret itself, so the secret is encrypted, not hashed.</summary>
/// <param name="Id">Unique in the cluster.</param>
/// <param name="SealedBy">The fingerprint of the encryption key that protects the secret. The encryption key is never stored in the metadata.</param>
public sealed record AccessKey(string Id, DateTimeOffset CreatedAt, long SealedBy, ImmutableArray<byte> SealedSecret)
{
    /// <summary>The format level that introduced access keys.</summary>
    public static FormatLevel Since { get; } = new(8);
}

/// <param name="RoleId">Ensures that the key goes to the intended role, not to a later role with the same name.</param>
public sealed record AddAccessKey(string Role, Guid RoleId, AccessKey Key) : RoleChange
{
    public override FormatLevel LeastLevel => AccessKey.Since;
}

public sealed record RevokeAccessKey(string Role, string Id) : RoleChange
{
    public override FormatLevel LeastLevel => AccessKey.Since;

    public override bool MayRevokeAccess => true;
}
