using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Execution;

/// <summary>Executes role and permission statements. Changes go through Paxos, like all metadata changes.</summary>
internal sealed class AccessExecutor(CqlServices services, IPasswordHasher? hasher)
{
    /// <summary>The minimum time between password changes. As in Cassandra, it stops clients from loading a node with hashing.</summary>
    private static readonly TimeSpan PasswordChangeInterval = TimeSpan.FromSeconds(5);

    public async ValueTask ExecuteAsync(ClientRequest request, AccessPlan plan)
    {
        var metadata = services.Metadata.Current;
        if (request.Session.Login is not { } login)
        {
            throw plan.Request is CreateRoleRequest { Options: { Password: not null } or { HashedPassword: not null } }
                or AlterRoleRequest { Options: { Password: not null } or { HashedPassword: not null } }
                ? ClientErrorException.Invalid("This node does not ask for passwords: see Authentication:Enabled in its configuration")
                : AccessControl.Unauthorized("You have to be logged in and not anonymous to perform this request");
        }

        var authority = login.AuthorityIn(metadata);
        if (authority.Roles.Count == 0)
        {
            throw AccessControl.Unauthorized($"The role {login.Role} that this connection logged in as was dropped");
        }

        switch (plan.Request)
        {
            case ListRolesRequest list:
                RoleLists.Answer(request, metadata, authority, list);
                return;
            case ListPermissionsRequest list:
                RoleLists.Answer(request, metadata, authority, list);
                return;
            case CreateRoleRequest create:
                await ChangeAsync(request, new MadeBy(await CreateAsync(authority, create), login.Role));
                return;
            case AlterRoleRequest alter:
                await ChangeAsync(request, await AlterAsync(metadata, authority, alter));
                return;
            case DropRoleRequest drop:
                CheckDrop(metadata, authority, drop);
                await ChangeAsync(request, new DropRole(drop.Name, drop.IfExists));
                return;
            case MembershipRequest member:
                DemandOnRole(authority, Permissions.Authorize, Resource.OfRole(member.Role));
                await ChangeAsync(request, new ChangeMembership(member.Role, member.To, member.IsRevoked));
                return;
            case PermissionRequest permissions:
                AccessControl.Demand(authority, Permissions.Authorize, permissions.Resource);
                CheckHas(authority, permissions);
                await ChangeAsync(request, new ChangePermissions(permissions.Permissions, permissions.Resource, permissions.To, permissions.IsRevoked));
                return;
            default:
                throw new BrokenRequestException($"nothing executes a {plan.Request.GetType().Name}");
        }
    }

    private async ValueTask ChangeAsync(ClientRequest request, RoleChange change)
    {
        var result = await services.Metadata.ChangeSchemaAsync(change, services.Stopping);
        if (result.Outcome.Refusal != ChangeRefusal.None)
        {
            throw ClientErrorException.Invalid(result.Outcome.Message);
        }

        request.Warnings = (result.Warning ?? result.Outcome.Message) is { Length: > 0 } warning ? [warning] : [];
        Answer.Begin(request);
        ResultMessages.WriteVoid(request.Response);
        Answer.End(request, Opcode.Result);
    }

    private async ValueTask<CreateRole> CreateAsync(RoleAuthority authority, CreateRoleRequest create)
    {
        if (create.Options.IsSuperuser == true && !authority.IsSuperuser)
        {
            throw AccessControl.Unauthorized("Only superusers can create a role with superuser status");
        }

        DemandOnRole(authority, Permissions.Create, Resource.AllRoles);

        return new CreateRole(create.Name, services.Cluster.Ids.NextGuid(), await SettingsAsync(create.Options), create.IfNotExists);
    }

    private async ValueTask<AlterRole> AlterAsync(ClusterMetadata metadata, RoleAuthority authority, AlterRoleRequest alter)
    {
        CheckAlter(authority, alter);
        var role = metadata.Roles.GetValueOrDefault(alter.Name);
        if (alter.Options.Password is not null && role is { PasswordHash: not null } && services.Time.GetUtcNow() - role.PasswordSetAt < PasswordChangeInterval)
        {
            throw new ClientErrorException(ErrorCode.Overloaded, $"Password for role {alter.Name} can only be changed every {PasswordChangeInterval.TotalMilliseconds}ms.");
        }

        return new AlterRole(alter.Name, await SettingsAsync(alter.Options), alter.IfExists);
    }

    /// <summary>Authorizes ALTER ROLE. Only a superuser may change superuser status, and never its own. A role may change its own password; changing another
    /// role requires the ALTER permission on that role.</summary>
    private static void CheckAlter(RoleAuthority authority, AlterRoleRequest alter)
    {
        if (alter.Options.IsSuperuser is not null && authority.Roles.Any(role => role.Name == alter.Name))
        {
            throw AccessControl.Unauthorized("You aren't allowed to alter your own superuser status or that of a role granted to you");
        }

        if (alter.Options.IsSuperuser is not null && !authority.IsSuperuser)
        {
            throw AccessControl.Unauthorized("Only superusers are allowed to alter superuser status");
        }

        if (alter.Name != authority.Name)
        {
            DemandOnRole(authority, Permissions.Alter, Resource.OfRole(alter.Name));
        }
        else if ((alter.Options.CanLogin is not null || alter.Options.Limits is not null) && !authority.IsSuperuser)
        {
            throw AccessControl.Unauthorized($"You aren't allowed to alter {(alter.Options.CanLogin is not null ? "LOGIN" : "OPTIONS")}");
        }
    }

    private static void CheckDrop(ClusterMetadata metadata, RoleAuthority authority, DropRoleRequest drop)
    {
        DemandOnRole(authority, Permissions.Drop, Resource.OfRole(drop.Name));
        if (!authority.IsSuperuser && metadata.Roles.ContainsKey(drop.Name) && new RoleAuthority(metadata, drop.Name).IsSuperuser)
        {
            throw AccessControl.Unauthorized("Only superusers can drop a role with superuser status");
        }

        if (drop.Name == authority.Name)
        {
            throw ClientErrorException.Invalid("Cannot DROP primary role for current login");
        }
    }

    /// <summary>Checks that the role has the permissions that it is granting or revoking.</summary>
    private static void CheckHas(RoleAuthority authority, PermissionRequest request)
    {
        for (var permission = Permissions.Create; permission < Permissions.All; permission = (Permissions)((int)permission << 1))
        {
            if ((request.Permissions & permission) != 0)
            {
                AccessControl.Demand(authority, permission, request.Resource);
            }
        }
    }

    private static void DemandOnRole(RoleAuthority authority, Permissions permission, Resource resource)
    {
        if (!authority.Has(permission, resource))
        {
            throw AccessControl.Unauthorized($"User {authority.Name} does not have sufficient privileges to perform the requested operation");
        }
    }

    private async ValueTask<RoleSettings> SettingsAsync(RoleOptions options)
    {
        var hash = options.HashedPassword;
        if (hash is not null && hasher!.Problem(hash) is { } problem)
        {
            throw ClientErrorException.Invalid($"Invalid hashed password value: {problem}");
        }

        if (options.Password is { } password)
        {
            hash = PasswordRules.Problem(password) is { } wrong ? throw ClientErrorException.Invalid(wrong) : await hasher!.HashAsync(password);
        }

        return new RoleSettings(options.CanLogin, options.IsSuperuser, hash, services.Time.GetUtcNow()) { RequestLimits = options.Limits };
    }
}
