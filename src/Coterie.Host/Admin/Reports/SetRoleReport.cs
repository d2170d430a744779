namespace Coterie.Host.Admin;

/// <summary>The body of a POST to <c>/role</c>, which creates a login role or resets its password.</summary>
/// <param name="Secret">The secret from the node's data directory.</param>
/// <param name="Create">True to create the role; false to reset the password of an existing one.</param>
/// <param name="Superuser">Whether to make the role a superuser. A cluster's first role always is one.</param>
public sealed record SetRoleRequest(string? Secret = null, string? Name = null, string? Password = null, bool Create = false, bool Superuser = false)
{
    /// <summary>Omits the password, which a record's default ToString would print.</summary>
    public override string ToString() => $"{Name}";
}

/// <param name="Superuser">Whether the role is a superuser after the change.</param>
/// <param name="Warning">Names the nodes that have not applied the change yet. Null if all have.</param>
public sealed record SetRoleAnswer(bool Superuser, string? Warning);
