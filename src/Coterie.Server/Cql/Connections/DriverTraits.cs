using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Connections;

/// <summary>What is known of the driver behind a session, from the name that it has sent in STARTUP.</summary>
internal static class DriverTraits
{
    public static bool IsNodeJs(Session session) => NameOf(session).Contains("Node.js", StringComparison.Ordinal);

    /// <summary>Names the driver if it tells nodes apart by IP address alone, and ignores their ports. Null for other drivers.</summary>
    /// <remarks>gocql 1.3 sends no name. Only a driver subscribes to events, which tells it from a probe that sends none either.</remarks>
    public static string? IgnoringPorts(Session session) =>
        IsNodeJs(session) ? "the Node.js driver"
        : NameOf(session).Contains("gocql", StringComparison.OrdinalIgnoreCase) ? "gocql"
        : NameOf(session).Length == 0 && session.Events != default(EventTypes) ? "a driver without a name (probably gocql)"
        : null;

    private static string NameOf(Session session) => session.StartupOptions.GetValueOrDefault("DRIVER_NAME", "");
}
