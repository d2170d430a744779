using Coterie.Clients.Cql;

namespace Coterie.WebConsole.Access;

/// <summary>The current user. There is one instance per request, and one per open page.</summary>
/// <param name="itself">The console's own credentials, used in the lab; null if it has none.</param>
internal sealed class Visitor(ConsoleCluster cluster, CqlCredentials? itself = null)
{
    /// <summary>Null if authentication is off.</summary>
    public Session? Session { get; set; }

    /// <summary>Whether the request carries a name and password. Browsers never add these on their own here, so such a request cannot be CSRF.</summary>
    public bool ShowsPassword { get; set; }

    public CqlCredentials? Credentials => Session?.Credentials ?? itself;

    /// <summary>Whether the user may perform node operations outside CQL.</summary>
    public bool IsOperator => !cluster.NeedsLogin || Session is { IsSuperuser: true };
}
