using Coterie.Model.Metadata.Access;

namespace Coterie.Cql.Plans;

/// <summary>CREATE, ALTER and DROP ROLE, GRANT, REVOKE and LIST. Who may ask for it, and what is there, is known when it is executed.</summary>
public sealed class AccessPlan : Plan
{
    public required AccessRequest Request { get; init; }
}

/// <summary>What a statement about roles and permissions asks for.</summary>
public abstract record AccessRequest;

public sealed record CreateRoleRequest(string Name, bool IfNotExists, RoleOptions Options) : AccessRequest;

public sealed record AlterRoleRequest(string Name, bool IfExists, RoleOptions Options) : AccessRequest;

public sealed record DropRoleRequest(string Name, bool IfExists) : AccessRequest;

/// <summary>GRANT or REVOKE of a role.</summary>
public sealed record MembershipRequest(string Role, string To, bool IsRevoked) : AccessRequest;

/// <summary>GRANT or REVOKE of permissions.</summary>
/// <param name="Permissions"><see cref="Permissions.All"/>: all that there are for the resource.</param>
public sealed record PermissionRequest(Permissions Permissions, Resource Resource, string To, bool IsRevoked) : AccessRequest;

/// <summary>LIST ROLES and LIST USERS.</summary>
/// <param name="Of">Null: all that the one who asks may see.</param>
/// <param name="IsRecursive">Also the roles of roles.</param>
/// <param name="UsersOnly">Only those that may connect.</param>
public sealed record ListRolesRequest(string? Of, bool IsRecursive, bool UsersOnly) : AccessRequest;

/// <summary>LIST of permissions.</summary>
/// <param name="On">Null: on everything.</param>
/// <param name="Of">Null: of everybody.</param>
/// <param name="IsRecursive">Also those on what stands for <paramref name="On"/>.</param>
public sealed record ListPermissionsRequest(Permissions Permissions, Resource? On, string? Of, bool IsRecursive) : AccessRequest;

/// <summary>What stands behind WITH. Null: it does not say.</summary>
public sealed record RoleOptions
{
    public string? Password { get; init; }

    public string? HashedPassword { get; init; }

    public bool? CanLogin { get; init; }

    public bool? IsSuperuser { get; init; }

    public RoleLimits? Limits { get; init; }

    /// <summary>A record would print the password.</summary>
    public override string ToString() => nameof(RoleOptions);
}
