using Coterie.Host.Admin.AccessKeys;

namespace Coterie.Host.Admin.Access;

/// <summary>What it takes to be answered at the admin address, where clients must log in.</summary>
internal enum AdminNeed
{
    /// <summary>Everybody is told.</summary>
    Nothing,

    /// <summary>To be on this machine, the token or a certificate of a user, or to log in.</summary>
    Metrics,

    /// <summary>To be on this machine, or to log in.</summary>
    Watching,

    /// <summary>To log in.</summary>
    Login,

    /// <summary>The permission to read the table that is asked about.</summary>
    Reading,

    /// <summary>A superuser.</summary>
    Operating,

    /// <summary>To be on this machine, whoever it is: the answer asks for a secret of its own.</summary>
    Presence,

    /// <summary>To log in, or to be on this machine. The answer itself decides who may, asks for a secret in the place of a login, and tells the auditor.</summary>
    LoginOrPresence,
}

/// <summary>Which path needs what.</summary>
public static class AdminNeeds
{
    /// <summary>Answers with a <see cref="SelfReport"/>.</summary>
    public const string Self = "/api/self";

    /// <summary>What nobody has said the need of is for superusers.</summary>
    internal static AdminNeed Of(string path) => path switch
    {
        "/healthz" or "/readyz" => AdminNeed.Nothing,
        "/metrics" => AdminNeed.Metrics,
        "/api/status" or "/api/ring" or "/api/format" or "/api/snapshots" or "/api/dropped" or "/api/history" => AdminNeed.Watching,
        Self => AdminNeed.Login,
        "/api/trees" or "/api/trees/compare" or "/api/trees/row" => AdminNeed.Reading,
        "/role" => AdminNeed.Presence,
        AccessKeyPaths.Create or AccessKeyPaths.List or AccessKeyPaths.Revoke => AdminNeed.LoginOrPresence,

        // Keys of partitions are data.
        "/api/partitions" => AdminNeed.Operating,
        _ => AdminNeed.Operating,
    };
}
