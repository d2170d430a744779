using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Access;

/// <summary>A metadata change to roles or permissions.</summary>
public abstract record RoleChange : MetadataChange
{
    /// <summary>The format level that introduced roles.</summary>
    public static FormatLevel Since { get; } = new(6);

    public override FormatLevel LeastLevel => Since;

    /// <summary>Whether the change may remove access or change a password. A node allows the old access until it has applied the change.</summary>
    public virtual bool MayRevokeAccess => false;
}

/// <summary>The options of CREATE ROLE and ALTER ROLE. A null value leaves that setting unchanged.</summary>
/// <param name="SetAt">When the password was set.</param>
public sealed record RoleSettings(bool? CanLogin, bool? IsSuperuser, string? PasswordHash, DateTimeOffset SetAt)
{
    public static RoleSettings None { get; } = new(null, null, null, DateTimeOffset.UnixEpoch);

    /// <summary>The new request limits, which replace all of the role's existing ones; null to leave them unchanged.</summary>
    public RoleLimits? RequestLimits { get; init; }
}

public sealed record CreateRole(string Name, Guid Id, RoleSettings Settings, bool IfNotExists) : RoleChange;

public sealed record AlterRole(string Name, RoleSettings Settings, bool IfExists) : RoleChange
{
    public override bool MayRevokeAccess => true;
}

public sealed record DropRole(string Name, bool IfExists) : RoleChange
{
    public override bool MayRevokeAccess => true;
}

/// <summary>Grants one role to another, or revokes it.</summary>
/// <param name="Role">The role being granted or revoked.</param>
/// <param name="To">The grantee role.</param>
public sealed record ChangeMembership(string Role, string To, bool IsRevoked) : RoleChange
{
    public override bool MayRevokeAccess => IsRevoked;
}

/// <param name="To">The grantee role.</param>
public sealed record ChangePermissions(Permissions Permissions, Resource Resource, string To, bool IsRevoked) : RoleChange
{
    public override bool MayRevokeAccess => IsRevoked;
}

/// <summary>Wraps a change with the role that requested it. The role gets all permissions on the resource that the change creates.</summary>
public sealed record MadeBy(MetadataChange Change, string Role) : RoleChange
{
    public override FormatLevel LeastLevel => Change.LeastLevel > Since ? Change.LeastLevel : Since;

    public override MetadataChange At(DateTimeOffset now, FormatLevel level) => this with { Change = Change.At(now, level) };
}
