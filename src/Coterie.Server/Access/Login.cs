using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;

namespace Coterie.Server.Access;

/// <summary>Whom a connection belongs to: the role that logged in, and never the next one of its name.</summary>
/// <param name="id">Of the role.</param>
public sealed class Login(string role, Guid id)
{
    private volatile Known? _known;

    public string Role => role;

    /// <summary>What it may do now. Worked out when roles have changed.</summary>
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
