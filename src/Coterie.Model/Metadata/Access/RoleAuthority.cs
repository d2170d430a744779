namespace Coterie.Model.Metadata.Access;

/// <summary>All that one role may do, by what was granted to it and to the roles that it is a member of. Good for one value of the metadata.</summary>
public sealed class RoleAuthority
{
    private readonly Dictionary<Resource, Permissions> _granted = [];

    /// <param name="name">Of the role; one that is not there may do nothing.</param>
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

    /// <summary>Itself first, then those that it is a member of, directly or through others.</summary>
    public IReadOnlyList<Role> Roles { get; }

    public bool IsSuperuser { get; }

    /// <summary>The role and those that it is a member of, each once.</summary>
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

    /// <summary>Whether it may, on the thing or on what stands for it.</summary>
    public bool Has(Permissions permission, Resource resource)
    {
        if (IsSuperuser)
        {
            return true;
        }

        for (Resource? on = resource; on is { } one; on = one.Parent)
        {
            // What is granted on all keyspaces is not meant for those of the system.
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
