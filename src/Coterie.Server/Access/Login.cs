using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;

namespace Coterie.Server.Access;

/// <summary>The role that a connection logged in as. A later role with the same name does not inherit the login.</summary>
/// <param name="id">The role's unique id.</param>
public sealed class Login(string role, Guid id)
{
    private volatile Known? _known;

    public string Role => role;

    /// <summary>The role's effective permissions in the given metadata. Cached until the roles change.</summary>
    public RoleAuthority AuthorityIn(ClusterMetadata metadata)
    {
        var known = _known;
        if (known is null || !ReferenceEquals(known.Roles, metadata.Roles))
        {
            var isThere = metadata.Roles.TryGetValue(role, out var now) && now.Id == id;
            _known = known = new Known(metadata.Roles, new RoleAuthority(isThere ? metadata : ClusterMetadata.Empty, role));
        }

        return known.Authority;
    }

    private sealed record Known(ImmutableSortedDictionary<string, Role> Roles, RoleAuthority Authority);
}
