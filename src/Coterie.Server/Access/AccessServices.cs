namespace Coterie.Server.Access;

/// <summary>Authentication, authorization, rate limits and auditing, for both APIs.</summary>
/// <param name="Logins">Null if authentication is off.</param>
/// <param name="Passwords">Null if the node cannot hash passwords.</param>
internal sealed record AccessServices(AccessControl Control, RoleLimiters Shares, Logins? Logins, IPasswordHasher? Passwords, IAuditLog Audit);
