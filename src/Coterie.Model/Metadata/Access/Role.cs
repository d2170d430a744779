using System.Collections.Immutable;

namespace Coterie.Model.Metadata.Access;

/// <summary>Who may connect, or what several who do have in common.</summary>
/// <param name="Name">Letters count as they are written.</param>
/// <param name="Id">Of this one, and not of the next of its name: whoever is connected is this one.</param>
public sealed record Role(string Name, Guid Id)
{
    public bool CanLogin { get; init; }

    /// <summary>May do everything.</summary>
    public bool IsSuperuser { get; init; }

    /// <summary>Made by bcrypt; null: there is no password, and nobody connects with this name.</summary>
    public string? PasswordHash { get; init; }

    public DateTimeOffset PasswordSetAt { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>Of its own connections: those of the roles that were granted to it do not count.</summary>
    public RoleLimits RequestLimits { get; init; }

    /// <summary>The roles that were granted to it: it may do what they may.</summary>
    public ImmutableSortedSet<string> MemberOf { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>What was granted to it itself.</summary>
    public ImmutableSortedDictionary<Resource, Permissions> Grants { get; init; } = ImmutableSortedDictionary<Resource, Permissions>.Empty;

    /// <summary>By their ids. They sign for it alone, and go when it does.</summary>
    public ImmutableSortedDictionary<string, AccessKey> Keys { get; init; } = ImmutableSortedDictionary.Create<string, AccessKey>(StringComparer.Ordinal);

    public Role Grant(Resource resource, Permissions permissions) =>
        this with { Grants = Grants.SetItem(resource, Grants.GetValueOrDefault(resource) | permissions) };

    public Role Revoke(Resource resource, Permissions permissions)
    {
        var left = Grants.GetValueOrDefault(resource) & ~permissions;
        return this with { Grants = left == Permissions.None ? Grants.Remove(resource) : Grants.SetItem(resource, left) };
    }
}
