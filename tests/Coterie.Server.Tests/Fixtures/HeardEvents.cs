using System.Collections.Concurrent;
using Coterie.Server.Access;

namespace Coterie.Server.Tests.Fixtures;

/// <summary>Collects audit events.</summary>
internal sealed class HeardEvents : IAuditLog
{
    private readonly ConcurrentQueue<AuditEvent> _events = new();

    public IEnumerable<(AuditKind Kind, string? Role, string Text)> All => _events.Select(static happened => (happened.Kind, happened.Role, happened.Text));

    public void Record(in AuditEvent happened) => _events.Enqueue(happened);
}
