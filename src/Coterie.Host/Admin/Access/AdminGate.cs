using System.Net;
using System.Security.Cryptography;
using System.Text;
using Coterie.Host.Access;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Protocol;
using Coterie.Server.Access;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin.Access;

/// <summary>
/// Whether who asks may, before anything else of a request is looked at than its line and its headers. A role shows its name and password with each request (Basic, RFC 7617): there is no session, so no page of
/// another site can use one.
/// </summary>
/// <param name="logins">Null: this node does not know the roles yet.</param>
/// <param name="needsLogin">Else who reaches an address may do all that it offers.</param>
/// <param name="isLocal">Only who is on this machine reaches the address.</param>
/// <param name="file">Has the secret of who may say for whom it asks.</param>
/// <param name="metricsToken">Lets programs read the metrics; null: none does.</param>
internal sealed class AdminGate(Func<Logins?> logins, Func<ClusterMetadata> metadata, bool needsLogin, bool isLocal, OperatorFile? file, string? metricsToken)
{
    private readonly byte[]? _bearer = metricsToken is null ? null : Encoding.UTF8.GetBytes($"Bearer {metricsToken}");

    /// <returns>Who asks, if that was shown and is known; and why it is refused.</returns>
    public async ValueTask<(RoleAuthority? By, AdminAnswer? Refusal)> AdmitAsync(HttpContext context, AdminNeed need)
    {
        if (need == AdminNeed.Presence && !isLocal)
        {
            return Refused(StatusCodes.Status403Forbidden, "This can only be done on a node's own machine.");
        }

        if (need is AdminNeed.Nothing or AdminNeed.Presence || (need == AdminNeed.Metrics && IsWatcher(context)) || (!needsLogin && need != AdminNeed.Metrics))
        {
            return default;
        }

        if (!needsLogin || BasicCredentials.Read(context.Request) is not { } credentials)
        {
            return isLocal && need is AdminNeed.Metrics or AdminNeed.Watching or AdminNeed.LoginOrPresence
                ? default
                : Refused(StatusCodes.Status401Unauthorized, need == AdminNeed.Metrics ? "Metrics require the token, a user's certificate, or a role's name and password." : "This requires a role's name and password.");
        }

        if (logins() is not { } doors)
        {
            return Refused(StatusCodes.Status503ServiceUnavailable, "Not ready: this node does not know the roles yet.");
        }

        try
        {
            var askedFor = isLocal && file is not null ? AskedFor.Read(context.Request, file) : null;
            var from = new IPEndPoint(askedFor ?? context.Connection.RemoteIpAddress ?? IPAddress.None, askedFor is null ? context.Connection.RemotePort : 0);
            var by = (await doors.LogInAsync(from, credentials.Token, withEachRequest: true)).AuthorityIn(metadata());
            return (by, Problem(by, need, context.Request.Query) is { } problem ? Text(StatusCodes.Status403Forbidden, problem) : null);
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

    private static (RoleAuthority? By, AdminAnswer? Refusal) Refused(int status, string reason) => (null, Text(status, reason));

    private static AdminAnswer Text(int status, string reason) => new(status, AdminAnswer.PlainText, $"{reason}\n");

    /// <summary>Whoever has the token, or the certificate of a user: the connection took no other. With neither of them asked for, and no login, it is anybody.</summary>
    private bool IsWatcher(HttpContext context) =>
        context.Connection.ClientCertificate is not null
        || (_bearer is null ? !needsLogin : CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(context.Request.Headers.Authorization.ToString()), _bearer));
}
