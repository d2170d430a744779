namespace Coterie.Model.Metadata.Access;

/// <summary>A role's effective permissions, direct and inherited. Valid for one version of the metadata.</summary>
public sealed class RoleAuthority
{
    private readonly Dictionary<Resource, Permissions> _granted = [];

    /// <param name="name">The role's name. A role that does not exist has no permissions.</param>
    public RoleAuthority(ClusterMetadata metadata, string name)
    {
        Name = name;
        Roles = [.. RolesOf(metadata, name)];
        foreach (var role in Roles)
        {
            IsSuperuser |= role.IsSuperuser;
            foreach (var (resource, permissions) in role.Grants)
            {
                _granted[resource] = _granted.GetValueOrDefault(resource) | permissions;
            }
        }
    }

    public string Name { get; }

    /// <summary>The role itself, followed by the roles that it is a direct or indirect member of.</summary>
    public IReadOnlyList<Role> Roles { get; }

    public bool IsSuperuser { get; }

    /// <summary>Returns the role and all roles that it inherits from, each once.</summary>
    public static IEnumerable<Role> RolesOf(ClusterMetadata metadata, string name)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal) { name };
        var queue = new Queue<string>([name]);
        while (queue.TryDequeue(out var next))
        {
            if (metadata.Roles.TryGetValue(next, out var role))
            {
                yield return role;
                foreach (var one in role.MemberOf.Where(seen.Add))
                {
                    queue.Enqueue(one);
                }
            }
        }
    }

    /// <summary>Whether the role has the permission on the resource or on one of its parents.</summary>
    public bool Has(Permissions permission, Resource resource)
    {
        if (IsSuperuser)
        {
            return true;
        }

        for (Resource? on = resource; on is { } one; on = one.Parent)
        {
            // A grant on ALL KEYSPACES does not cover system keyspaces.
            if (one.Kind == ResourceKind.AllKeyspaces && resource.Kind != ResourceKind.AllKeyspaces && SchemaRules.IsSystem(resource.Keyspace))
            {
                return false;
            }

            if ((_granted.GetValueOrDefault(one) & permission) != 0)
            {
                return true;
            }
        }

        return false;
    }
}
