using System.Collections.Immutable;
using static Coterie.Model.Metadata.ChangeOutcome;

namespace Coterie.Model.Metadata.Access;

/// <summary>Applies role changes. Like <see cref="MetadataTransition"/>, it is pure, total and the same on every node.</summary>
internal static class RoleTransition
{
    /// <param name="metadata">The metadata, already advanced to the change's epoch.</param>
    public static ChangeOutcome Apply(ClusterMetadata metadata, RoleChange change) => change switch
    {
        CreateRole create => Create(metadata, create),
        AlterRole alter => Alter(metadata, alter),
        DropRole drop => Drop(metadata, drop),
        ChangeMembership member => Change(metadata, member),
        ChangePermissions permissions => Change(metadata, permissions),
        AddAccessKey add => Add(metadata, add),
        RevokeAccessKey revoke => Revoke(metadata, revoke),
        _ => Refused(metadata, $"Unknown change of roles {change.GetType().Name}"),
    };

    /// <summary>Grants the creating role all permissions on the resource that it created.</summary>
    public static ChangeOutcome GrantToCreator(ChangeOutcome outcome, ClusterMetadata before, MadeBy made)
    {
        if (!outcome.Changed || CreatedResource(made.Change) is not { } resource || !outcome.Metadata.Roles.TryGetValue(made.Role, out var maker))
        {
            return outcome;
        }

        // If the role has reached the grant limit, refuse the change, unless the role is a superuser: a superuser needs no grant, so it is skipped.
        return maker.Grants.Count < Limits.GrantsMax ? outcome with { Metadata = With(outcome.Metadata, maker.Grant(resource, resource.Applicable)) }
            : new RoleAuthority(before, made.Role).IsSuperuser ? outcome
            : TooManyGrants(before, made.Role);
    }

    /// <summary>Removes grants on a dropped resource, so that a new resource with the same name does not inherit them.</summary>
    public static ClusterMetadata Forget(ClusterMetadata metadata, MetadataChange change) => change switch
    {
        DropKeyspace drop => Forget(metadata, resource => resource.Keyspace == drop.Name),
        DropTable drop => Forget(metadata, resource => resource == Resource.OfTable(drop.Keyspace, drop.Name)),
        ReplaceTable replace => Forget(metadata, resource => resource == Resource.OfTable(replace.Keyspace, replace.By)),
        MadeBy made => Forget(metadata, made.Change),
        _ => metadata,
    };

    private static Resource? CreatedResource(MetadataChange change) => change switch
    {
        CreateKeyspace create => Resource.OfKeyspace(create.Keyspace.Name),
        CreateTable create => Resource.OfTable(create.Table.Keyspace, create.Table.Name),
        CreateRole create => Resource.OfRole(create.Name),
        _ => null,
    };

    private static ClusterMetadata Forget(ClusterMetadata metadata, Func<Resource, bool> isGone)
    {
        var roles = metadata.Roles;
        foreach (var role in metadata.Roles.Values)
        {
            var gone = role.Grants.Keys.Where(isGone).ToList();
            roles = gone.Count == 0 ? roles : roles.SetItem(role.Name, role with { Grants = role.Grants.RemoveRange(gone) });
        }

        return ReferenceEquals(roles, metadata.Roles) ? metadata : metadata with { Roles = roles };
    }

    private static ChangeOutcome Create(ClusterMetadata metadata, CreateRole create)
    {
        if (metadata.Roles.ContainsKey(create.Name))
        {
            return create.IfNotExists ? NothingToDo(metadata) : Refused(metadata, $"{create.Name} already exists");
        }

        return NameProblem(create.Name) is { } problem ? Refused(metadata, problem)
            : metadata.Roles.Count >= Limits.RolesMax ? new ChangeOutcome(metadata, false, ChangeRefusal.LimitReached, $"The cluster has {Limits.RolesMax} roles already, the most allowed")
            : Done(metadata, Set(new Role(create.Name, create.Id), create.Settings));
    }

    private static ChangeOutcome Alter(ClusterMetadata metadata, AlterRole alter) =>
        metadata.Roles.TryGetValue(alter.Name, out var role) ? Done(metadata, Set(role, alter.Settings))
            : alter.IfExists ? NothingToDo(metadata)
            : Unknown(metadata, alter.Name);

    private static Role Set(Role role, RoleSettings settings) => role with
    {
        CanLogin = settings.CanLogin ?? role.CanLogin,
        IsSuperuser = settings.IsSuperuser ?? role.IsSuperuser,
        PasswordHash = settings.PasswordHash ?? role.PasswordHash,
        PasswordSetAt = settings.PasswordHash is null ? role.PasswordSetAt : settings.SetAt,
        RequestLimits = settings.RequestLimits ?? role.RequestLimits,
    };

    private static ChangeOutcome Drop(ClusterMetadata metadata, DropRole drop)
    {
        if (!metadata.Roles.ContainsKey(drop.Name))
        {
            return drop.IfExists ? NothingToDo(metadata) : Unknown(metadata, drop.Name);
        }

        var left = metadata.Roles.Remove(drop.Name);
        left = left.SetItems(left.Values.Where(role => role.MemberOf.Contains(drop.Name)).Select(role => KeyValuePair.Create(role.Name, role with { MemberOf = role.MemberOf.Remove(drop.Name) })));
        return new ChangeOutcome(Forget(metadata with { Roles = left }, resource => resource == Resource.OfRole(drop.Name)), true, ChangeRefusal.None, "");
    }

    private static ChangeOutcome Change(ClusterMetadata metadata, ChangeMembership change)
    {
        if (!metadata.Roles.TryGetValue(change.To, out var member))
        {
            return Unknown(metadata, change.To);
        }

        if (!metadata.Roles.ContainsKey(change.Role))
        {
            return Unknown(metadata, change.Role);
        }

        if (change.IsRevoked)
        {
            return member.MemberOf.Contains(change.Role)
                ? Done(metadata, member with { MemberOf = member.MemberOf.Remove(change.Role) })
                : Refused(metadata, $"{change.To} is not a member of {change.Role}");
        }

        return member.MemberOf.Contains(change.Role) ? Refused(metadata, $"{change.To} is a member of {change.Role}")
            : RoleAuthority.RolesOf(metadata, change.Role).Any(role => role.Name == change.To) ? Refused(metadata, $"{change.Role} is a member of {change.To}")
            : Done(metadata, member with { MemberOf = member.MemberOf.Add(change.Role) });
    }

    private static ChangeOutcome Change(ClusterMetadata metadata, ChangePermissions change)
    {
        if (!metadata.Roles.TryGetValue(change.To, out var role))
        {
            return Unknown(metadata, change.To);
        }

        if (!Exists(metadata, change.Resource))
        {
            return Refused(metadata, $"Resource {change.Resource} doesn't exist");
        }

        var before = role.Grants.GetValueOrDefault(change.Resource);
        var without = change.IsRevoked ? change.Permissions & ~before : change.Permissions & before;
        var message = without == Permissions.None ? ""
            : $"Role '{change.To}' was {(change.IsRevoked ? "not" : "already")} granted {string.Join(", ", PermissionNames.Of(without))} on {change.Resource}";
        if (without == change.Permissions)
        {
            return new ChangeOutcome(metadata, false, ChangeRefusal.None, message);
        }

        return !change.IsRevoked && before == Permissions.None && role.Grants.Count >= Limits.GrantsMax
            ? TooManyGrants(metadata, change.To)
            : Done(metadata, change.IsRevoked ? role.Revoke(change.Resource, change.Permissions) : role.Grant(change.Resource, change.Permissions)) with { Message = message };
    }

    /// <summary>Adds an access key. All secrets must be encrypted with the same key file, or no node could decrypt them all.</summary>
    private static ChangeOutcome Add(ClusterMetadata metadata, AddAccessKey add)
    {
        if (!metadata.Roles.TryGetValue(add.Role, out var role) || role.Id != add.RoleId)
        {
            return Unknown(metadata, add.Role);
        }

        var keys = metadata.Roles.Values.SelectMany(static one => one.Keys.Values).ToList();
        return keys.Exists(key => key.Id == add.Key.Id) ? Refused(metadata, $"Access key {add.Key.Id} already exists")
            : keys.Exists(key => key.SealedBy != add.Key.SealedBy)
                ? Refused(metadata, "This node's DynamoDb:KeyFile is not the one that sealed the cluster's access keys: give it that file, or revoke them all if the file is lost")
            : role.Keys.Count >= Limits.AccessKeysMax
                ? new ChangeOutcome(metadata, false, ChangeRefusal.LimitReached, $"{role.Name} has {Limits.AccessKeysMax} access keys already, the most allowed: revoke one")
            : Done(metadata, role with { Keys = role.Keys.Add(add.Key.Id, add.Key) });
    }

    private static ChangeOutcome Revoke(ClusterMetadata metadata, RevokeAccessKey revoke) =>
        metadata.Roles.TryGetValue(revoke.Role, out var role) && role.Keys.ContainsKey(revoke.Id)
            ? Done(metadata, role with { Keys = role.Keys.Remove(revoke.Id) })
            : Refused(metadata, $"{revoke.Role} has no access key {revoke.Id}");

    private static ChangeOutcome TooManyGrants(ClusterMetadata metadata, string role) => new(
        metadata, false, ChangeRefusal.LimitReached, $"{role} has permissions on {Limits.GrantsMax} things already, the most allowed: grant them on a keyspace, or to roles that it is a member of");

    private static bool Exists(ClusterMetadata metadata, Resource resource) => resource.Kind switch
    {
        ResourceKind.Keyspace or ResourceKind.AllTables => SchemaRules.IsSystem(resource.Keyspace) || metadata.Keyspaces.ContainsKey(resource.Keyspace),
        ResourceKind.Table => SchemaRules.IsSystem(resource.Keyspace) || metadata.Table(resource.Keyspace, resource.Name) is not null,
        ResourceKind.Role => metadata.Roles.ContainsKey(resource.Name),
        _ => true,
    };

    private static string? NameProblem(string name) =>
        name.Length == 0 ? "The name of a role may not be empty"
            : name.Length > Limits.RoleNameLengthMax ? $"The name of a role may have {Limits.RoleNameLengthMax} characters, and this one has {name.Length}"
            : null;

    private static ClusterMetadata With(ClusterMetadata metadata, Role role) => metadata with { Roles = metadata.Roles.SetItem(role.Name, role) };

    private static ChangeOutcome Done(ClusterMetadata metadata, Role role) => new(With(metadata, role), true, ChangeRefusal.None, "");

    private static ChangeOutcome Unknown(ClusterMetadata metadata, string name) => Refused(metadata, $"Role {name} doesn't exist");
}
