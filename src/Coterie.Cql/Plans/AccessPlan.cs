using Coterie.Model.Metadata.Access;

namespace Coterie.Cql.Plans;

/// <summary>CREATE, ALTER and DROP ROLE, GRANT, REVOKE and LIST. Authorization and existence are checked at execution time.</summary>
public sealed class AccessPlan : Plan
{
    public required AccessRequest Request { get; init; }
}

/// <summary>The operation that a role or permission statement requests.</summary>
public abstract record AccessRequest;

public sealed record CreateRoleRequest(string Name, bool IfNotExists, RoleOptions Options) : AccessRequest;

public sealed record AlterRoleRequest(string Name, bool IfExists, RoleOptions Options) : AccessRequest;

public sealed record DropRoleRequest(string Name, bool IfExists) : AccessRequest;

/// <summary>GRANT or REVOKE of a role.</summary>
public sealed record MembershipRequest(string Role, string To, bool IsRevoked) : AccessRequest;

/// <summary>GRANT or REVOKE of permissions.</summary>
/// <param name="Permissions"><see cref="Permissions.All"/> means all permissions that apply to the resource.</param>
public sealed record PermissionRequest(Permissions Permissions, Resource Resource, string To, bool IsRevoked) : AccessRequest;

/// <summary>LIST ROLES and LIST USERS.</summary>
/// <param name="Of">The role whose roles are listed; null for all roles that the caller may see.</param>
/// <param name="IsRecursive">Includes roles that are granted indirectly, through other roles.</param>
/// <param name="UsersOnly">Lists only roles that can log in.</param>
public sealed record ListRolesRequest(string? Of, bool IsRecursive, bool UsersOnly) : AccessRequest;

/// <summary>LIST PERMISSIONS.</summary>
/// <param name="On">The resource; null for all resources.</param>
/// <param name="Of">The role; null for all roles.</param>
/// <param name="IsRecursive">Includes permissions on the parent resources of <paramref name="On"/>.</param>
public sealed record ListPermissionsRequest(Permissions Permissions, Resource? On, string? Of, bool IsRecursive) : AccessRequest;

/// <summary>The WITH options of a role statement. An option that is not given is null.</summary>
public sealed record RoleOptions
{
    public string? Password { get; init; }

    public string? HashedPassword { get; init; }

    public bool? CanLogin { get; init; }

    public bool? IsSuperuser { get; init; }

    public RoleLimits? Limits { get; init; }

    /// <summary>Overridden because a record's default ToString would print the password.</summary>
    public override string ToString() => nameof(RoleOptions);
}
