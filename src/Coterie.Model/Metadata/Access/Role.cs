using System.Collections.Immutable;

namespace Coterie.Model.Metadata.Access;

/// <summary>A CQL role: a user that can log in, or a set of permissions that users share.</summary>
/// <param name="Name">Case-sensitive.</param>
/// <param name="Id">Distinguishes this role from a later one with the same name. Connections are bound to the id.</param>
public sealed record Role(string Name, Guid Id)
{
    public bool CanLogin { get; init; }

    /// <summary>A superuser has all permissions.</summary>
    public bool IsSuperuser { get; init; }

    /// <summary>The bcrypt hash; null if the role has no password, so that password login is impossible.</summary>
    public string? PasswordHash { get; init; }

    public DateTimeOffset PasswordSetAt { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>Limits on this role's own connections. Limits are not inherited from granted roles.</summary>
    public RoleLimits RequestLimits { get; init; }

    /// <summary>The roles granted to this role, whose permissions it inherits.</summary>
    public ImmutableSortedSet<string> MemberOf { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The permissions granted directly to this role.</summary>
    public ImmutableSortedDictionary<Resource, Permissions> Grants { get; init; } = ImmutableSortedDictionary<Resource, Permissions>.Empty;

    /// <summary>The role's access keys by id. A request signed with a key acts as this role. Dropping the role drops its keys.</summary>
    public ImmutableSortedDictionary<string, AccessKey> Keys { get; init; } = ImmutableSortedDictionary.Create<string, AccessKey>(StringComparer.Ordinal);

    public Role Grant(Resource resource, Permissions permissions) =>
        this with { Grants = Grants.SetItem(resource, Grants.GetValueOrDefault(resource) | permissions) };

    public Role Revoke(Resource resource, Permissions permissions)
    {
        var left = Grants.GetValueOrDefault(resource) & ~permissions;
        return this with { Grants = left == Permissions.None ? Grants.Remove(resource) : Grants.SetItem(resource, left) };
    }
}
