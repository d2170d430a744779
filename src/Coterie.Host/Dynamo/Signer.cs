using System.Collections.Immutable;
using Coterie.Dynamo.Signing;
using Coterie.Model.Metadata.Access;
using Coterie.Server.Access;

namespace Coterie.Host.Dynamo;

/// <summary>An access key with its role, and a cache of the signing keys most recently derived from it.</summary>
internal sealed class Signer(Role role, AccessKey key)
{
    /// <summary>The most signing keys to cache. Each date and client-chosen region needs its own key; this covers a few regions on two dates.</summary>
    private const int DerivedMax = 8;

    private volatile SigningKey[] _derived = [];

    public Role Role => role;

    public AccessKey Key => key;

    public Login Login { get; } = new(role.Name, role.Id);

    /// <summary>Returns the signers of all roles, keyed by access key id.</summary>
    public static Dictionary<string, Signer> AllOf(ImmutableSortedDictionary<string, Role> roles) =>
        roles.Values.SelectMany(static role => role.Keys.Values.Select(key => new Signer(role, key))).ToDictionary(static signer => signer.Key.Id, StringComparer.Ordinal);

    public SigningKey? DerivedFor(string scope) => Array.Find(_derived, derived => derived.Scope == scope);

    /// <summary>Caches a signing key. Call this only after verifying the signature, so that callers without the secret cannot evict cached keys.</summary>
    public void Keep(SigningKey derived) => _derived = [derived, .. _derived.Where(other => other.Scope != derived.Scope).Take(DerivedMax - 1)];
}
