using System.Net;
using System.Security.Cryptography;
using System.Text;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Access;
using Coterie.Host.Network;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Protocol;
using Coterie.Server.Access;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin.Access;

/// <summary>
/// Authorizes an admin request from its request line and headers alone, before the body is read. A role sends its name and password with
/// each request (Basic, RFC 7617), so there is no session for a cross-site page to exploit.
/// </summary>
/// <param name="logins">Returns the login service, or null if this node has not loaded the roles yet.</param>
/// <param name="needsLogin">If false, any caller that reaches the address may use everything it offers.</param>
/// <param name="isLocal">True if the address is reachable only from this machine.</param>
/// <param name="file">Holds the secret that lets a proxy state which client address it forwards for.</param>
/// <param name="metricsToken">The bearer token that lets programs read the metrics, or null if there is none.</param>
internal sealed class AdminGate(Func<Logins?> logins, Func<ClusterMetadata> metadata, bool needsLogin, bool isLocal, OperatorFile? file, string? metricsToken)
{
    private readonly byte[]? _bearer = metricsToken is null ? null : Encoding.UTF8.GetBytes($"Bearer {metricsToken}");

    /// <returns>The authenticated role, if any, and the error response if the request is denied.</returns>
    public async ValueTask<(RoleAuthority? By, AdminAnswer? Refusal)> AdmitAsync(HttpContext context, AdminNeed need)
    {
        if (need == AdminNeed.Presence && !isLocal)
        {
            return Refused(StatusCodes.Status403Forbidden, "This can only be done on a node's own machine.");
        }

        if (need is AdminNeed.Nothing or AdminNeed.Presence || (need == AdminNeed.Metrics && MayReadMetrics(context)) || (!needsLogin && need != AdminNeed.Metrics))
        {
            return default;
        }

        if (!needsLogin || BasicCredentials.Read(context.Request) is not { } credentials)
        {
            return isLocal && need is AdminNeed.Metrics or AdminNeed.Watching or AdminNeed.LoginOrPresence
                ? default
                : Refused(StatusCodes.Status401Unauthorized, need == AdminNeed.Metrics
                    ? "Metrics require the token, a user's certificate, or a role's name and password."
                    : "This requires a role's name and password.");
        }

        if (logins() is not { } doors)
        {
            return Refused(StatusCodes.Status503ServiceUnavailable, "Not ready: this node does not know the roles yet.");
        }

        try
        {
            var askedFor = isLocal && file is not null ? AskedFor.Read(context.Request, file)?.Unmapped() : null;
            var from = new IPEndPoint(askedFor ?? context.Connection.RemoteIpAddress ?? IPAddress.None, askedFor is null ? context.Connection.RemotePort : 0);
            var by = (await doors.LogInAsync(from, credentials.Token, withEachRequest: true)).AuthorityIn(metadata());
            return (by, Problem(by, need, context.Request.Query) is { } problem ? AdminAnswer.Text(StatusCodes.Status403Forbidden, problem) : null);
        }
        catch (MetadataUnavailableException e)
        {
            return Refused(StatusCodes.Status503ServiceUnavailable, $"{e.Message}.");
        }
        catch (ClientErrorException e)
        {
            return Refused(e.Code == ErrorCode.BadCredentials ? StatusCodes.Status401Unauthorized : StatusCodes.Status503ServiceUnavailable, $"{e.Message}.");
        }
    }

    private static string? Problem(RoleAuthority by, AdminNeed need, IQueryCollection query) => need switch
    {
        AdminNeed.Operating when !by.IsSuperuser => $"{by.Name} is not a superuser. Only superusers can do this.",
        AdminNeed.Reading when query["keyspace"].ToString() is { Length: > 0 } keyspace && query["table"].ToString() is { Length: > 0 } table
            && !by.Has(Permissions.Select, Resource.OfTable(keyspace, table)) => $"{by.Name} has no SELECT permission on {Resource.OfTable(keyspace, table)} or any of its parents.",
        _ => null,
    };

    private static (RoleAuthority? By, AdminAnswer? Refusal) Refused(int status, string reason) => (null, AdminAnswer.Text(status, reason));

    /// <summary>Whether the caller may read metrics without a login: it has the metrics token or a client certificate (the connection accepts only user
    /// certificates). If no token is configured and login is off, every caller is allowed.</summary>
    private bool MayReadMetrics(HttpContext context) =>
        context.Connection.ClientCertificate is not null
        || (_bearer is null ? !needsLogin : CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(context.Request.Headers.Authorization.ToString()), _bearer));
}
