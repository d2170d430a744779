using System.Collections.Immutable;
using Coterie.Dynamo.Signing;
using Coterie.Model.Metadata.Access;
using Coterie.Server.Access;

namespace Coterie.Host.Dynamo;

/// <summary>An access key with its role, and the signing keys that were last derived from it.</summary>
internal sealed class Signer(Role role, AccessKey key)
{
    /// <summary>Clients choose the region, so there is no end of scopes. This is enough for a few regions around midnight.</summary>
    private const int DerivedMax = 8;

    private volatile SigningKey[] _derived = [];

    public Role Role => role;

    public AccessKey Key => key;

    public Login Login { get; } = new(role.Name, role.Id);

    /// <summary>Those of all roles, by the ids of their keys.</summary>
    public static Dictionary<string, Signer> AllOf(ImmutableSortedDictionary<string, Role> roles) =>
        roles.Values.SelectMany(static role => role.Keys.Values.Select(key => new Signer(role, key))).ToDictionary(static signer => signer.Key.Id, StringComparer.Ordinal);

    public SigningKey? DerivedFor(string scope) => Array.Find(_derived, derived => derived.Scope == scope);

    /// <summary>Only for one that has signed a request: nobody without the secret can crowd out the others.</summary>
    public void Keep(SigningKey derived) => _derived = [derived, .. _derived.Where(other => other.Scope != derived.Scope).Take(DerivedMax - 1)];
}
