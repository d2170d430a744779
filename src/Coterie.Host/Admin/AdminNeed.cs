using Coterie.Host.Admin.AccessKeys;

namespace Coterie.Host.Admin.Access;

/// <summary>The authorization that an admin path requires when authentication is on.</summary>
internal enum AdminNeed
{
    /// <summary>Open to every caller.</summary>
    Nothing,

    /// <summary>Requires a local connection, the metrics token, a user certificate or a login.</summary>
    Metrics,

    /// <summary>Requires a local connection or a login.</summary>
    Watching,

    /// <summary>Requires a login.</summary>
    Login,

    /// <summary>Requires permission to read the requested table.</summary>
    Reading,

    /// <summary>Requires a superuser.</summary>
    Operating,

    /// <summary>Requires a local connection but no login; the handler checks a secret of its own.</summary>
    Presence,

    /// <summary>Requires a login or a local connection. The handler does the authorization (by login or secret) and auditing.</summary>
    LoginOrPresence,
}

/// <summary>Maps admin paths to the authorization they require.</summary>
public static class AdminNeeds
{
    /// <summary>The path that returns a <see cref="SelfReport"/>.</summary>
    public const string Self = "/api/self";

    /// <summary>Returns the authorization that a path requires. Unlisted paths require a superuser.</summary>
    internal static AdminNeed Of(string path) => path switch
    {
        "/healthz" or "/readyz" => AdminNeed.Nothing,
        "/metrics" => AdminNeed.Metrics,
        "/api/status" or "/api/ring" or "/api/replicas" or "/api/format" or "/api/snapshots" or "/api/dropped" or "/api/history"
            or "/api/recovery" or PlacementReport.Path or ProcessorsReport.Path or NewConnectionsReport.Path or StalenessReport.Path =>
            AdminNeed.Watching,
        Self => AdminNeed.Login,
        "/api/trees" or "/api/trees/compare" or "/api/trees/row" => AdminNeed.Reading,
        "/role" => AdminNeed.Presence,
        AccessKeyPaths.Create or AccessKeyPaths.List or AccessKeyPaths.Revoke => AdminNeed.LoginOrPresence,

        // This path reveals partition keys, which are user data.
        "/api/partitions" => AdminNeed.Operating,
        _ => AdminNeed.Operating,
    };
}
