using System.Net;

namespace Coterie.Server.Access;

/// <summary>The kinds of event in the audit log.</summary>
public enum AuditKind
{
    Login,
    LoginRefused,

    /// <summary>A request was denied because the role is not authorized.</summary>
    Refused,

    /// <summary>The schema, roles or permissions were changed.</summary>
    Changed,
}

/// <param name="Role">Null if the client has not logged in.</param>
/// <param name="Text">The statement with passwords masked, or the reason for the refusal.</param>
public readonly record struct AuditEvent(AuditKind Kind, string? Role, IPEndPoint From, string Text);

/// <summary>Records logins, denied requests, and changes with the role that made them. Must not block the caller.</summary>
public interface IAuditLog
{
    void Record(in AuditEvent happened);
}

/// <summary>An audit log that discards all events.</summary>
public sealed class NoAudit : IAuditLog
{
    public static NoAudit Instance { get; } = new();

    public void Record(in AuditEvent happened)
    {
    }
}
