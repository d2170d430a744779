using System.Collections.Immutable;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Access;

/// <summary>Signs requests of DynamoDB's API for a role. Checking a signature takes the secret itself, so that is kept encrypted, not hashed.</summary>
/// <param name="Id">No other key of the cluster has it.</param>
/// <param name="SealedBy">The fingerprint of the key that has encrypted the secret. That key is in no metadata.</param>
public sealed record AccessKey(string Id, DateTimeOffset CreatedAt, long SealedBy, ImmutableArray<byte> SealedSecret)
{
    /// <summary>The format level that brought it.</summary>
    public static FormatLevel Since { get; } = new(8);
}

/// <param name="RoleId">The key is for the role that was asked about, never for a later one of its name.</param>
public sealed record AddAccessKey(string Role, Guid RoleId, AccessKey Key) : RoleChange
{
    public override FormatLevel LeastLevel => AccessKey.Since;
}

public sealed record RevokeAccessKey(string Role, string Id) : RoleChange
{
    public override FormatLevel LeastLevel => AccessKey.Since;

    public override bool TakesAway => true;
}
