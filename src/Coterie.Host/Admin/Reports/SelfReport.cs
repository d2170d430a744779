namespace Coterie.Host.Admin.Access;

/// <summary>The caller's role, as authenticated by the node.</summary>
/// <param name="Superuser">True if the role is a superuser, directly or through a role that it is a member of.</param>
public sealed record SelfReport(string Role, bool Superuser);
