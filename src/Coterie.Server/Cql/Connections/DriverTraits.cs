using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Connections;

/// <summary>Recognizes a client's driver by the DRIVER_NAME option of its STARTUP message.</summary>
internal static class DriverTraits
{
    public static bool IsNodeJs(Session session) => NameOf(session).Contains("Node.js", StringComparison.Ordinal);

    /// <summary>Whether the driver retries its in-flight requests, even non-idempotent ones, after a REMOVED_NODE event.</summary>
    public static bool ResendsAfterRemoval(Session session) => NameOf(session).Contains("Python", StringComparison.Ordinal);

    /// <summary>Names the driver if it tells nodes apart by IP address alone, and ignores their ports. Null for other drivers.</summary>
    /// <remarks>gocql 1.3 sends no name. A health check may send none either, but it does not register for events.</remarks>
    public static string? IgnoringPorts(Session session) =>
        IsNodeJs(session) ? "the Node.js driver"
        : NameOf(session).Contains("gocql", StringComparison.OrdinalIgnoreCase) ? "gocql"
        : NameOf(session).Length == 0 && session.Events != default(EventTypes) ? "a driver without a name (probably gocql)"
        : null;

    private static string NameOf(Session session) => session.StartupOptions.GetValueOrDefault("DRIVER_NAME", "");
}
