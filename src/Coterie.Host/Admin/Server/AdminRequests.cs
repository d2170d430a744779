using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Coterie.Host.Admin.Access;
using Coterie.Host.Admin.Peers;
using Coterie.Model.Metadata.Access;
using Coterie.Server.Access;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin;

/// <summary>Authorizes HTTP requests with <see cref="AdminGate"/> and dispatches them to the admin endpoints, whichever server received them.</summary>
/// <param name="service">This node's GET and POST endpoints.</param>
/// <param name="peers">Forwards requests to other nodes' endpoints. Null if this address does not forward.</param>
/// <param name="allowsAnyHost">Whether the <c>Host</c> header may be any name. Without a login, web pages could then get in by DNS rebinding.</param>
/// <param name="audit">Records which role started which job. Null if this address starts no jobs.</param>
internal sealed class AdminRequests(AdminEndpoints service, PeerAdminProxy? peers, AdminGate gate, bool allowsAnyHost, IAuditLog? audit)
{
    /// <summary>The timeout for a forwarded request, unless the client specifies one.</summary>
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PeerTimeoutMax = TimeSpan.FromMinutes(10);

    public async Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "";
        if (!allowsAnyHost && !IsOwnAddress(context))
        {
            await AnswerAsync(context, new AdminAnswer(StatusCodes.Status403Forbidden, AdminAnswer.PlainText, "Only loopback hosts are served here.\n"));
            return;
        }

        var peer = default(Model.Ids.NodeId);
        string? there = null;
        _ = peers is not null && PeerAdminProxy.TryRead(path, out peer, out there);
        var need = AdminNeeds.Of(there ?? path);
        var (by, refusal) = await gate.AdmitAsync(context, need);
        var from = new IPEndPoint(context.Connection.RemoteIpAddress ?? IPAddress.None, context.Connection.RemotePort);
        if (by is not null && need != AdminNeed.LoginOrPresence && (refusal is not null || HttpMethods.IsPost(context.Request.Method)))
        {
            audit?.Record(new AuditEvent(refusal is null ? AuditKind.Changed : AuditKind.Refused, by.Name, from, $"{context.Request.Method} {path}"));
        }

        if (refusal is { } refused)
        {
            await RefuseAsync(context, refused);
            return;
        }

        if (path == AdminNeeds.Self && peers is not null)
        {
            await AnswerAsync(context, (_, _) => new(Describe(by)), null);
        }
        else if (there is not null)
        {
            // Forward only the paths that this node itself serves.
            var maxWait = MaxWait(context.Request.Query);
            await AnswerAsync(
                context,
                service.FindGetHandler(there) is null ? null : (_, gone) => peers!.AskAsync(peer, there, default, maxWait, gone),
                service.FindPostHandler(there) is null ? null : body => peers!.AskAsync(peer, there, body, maxWait, context.RequestAborted));
        }
        else
        {
            await AnswerAsync(context, service.FindGetHandler(path), service.FindPostHandler(path, new AdminCaller(by, from)));
        }
    }

    private static AdminAnswer Describe(RoleAuthority? by) => by is null
        ? new AdminAnswer(StatusCodes.Status404NotFound, AdminAnswer.PlainText, "Authentication is not enabled here.\n")
        : new AdminAnswer(StatusCodes.Status200OK, AdminAnswer.Json, JsonSerializer.Serialize(new SelfReport(by.Name, by.IsSuperuser), AdminJson.Default.SelfReport));

    private static TimeSpan MaxWait(IQueryCollection query) =>
        int.TryParse(query[AdminClient.TimeoutName], NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(Math.Min(milliseconds, PeerTimeoutMax.TotalMilliseconds))
            : PeerTimeout;

    private Task AnswerAsync(HttpContext context, AdminRoute? route, Func<ReadOnlyMemory<byte>, ValueTask<AdminAnswer>>? begin) =>
        route is not null ? GetAsync(context, route)
        : begin is not null ? PostAsync(context, begin)
        : AnswerAsync(context, new AdminAnswer(StatusCodes.Status404NotFound, AdminAnswer.PlainText, $"Available paths: {string.Join(' ', service.Paths)}\n"));

    private static async Task GetAsync(HttpContext context, AdminRoute route)
    {
        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
        {
            context.Response.Headers.Allow = "GET, HEAD";
            await AnswerAsync(context, new AdminAnswer(StatusCodes.Status405MethodNotAllowed, AdminAnswer.PlainText, "GET and HEAD only.\n"));
        }
        else if (context.Request.ContentLength > 0 || context.Request.Headers.TransferEncoding.Count > 0)
        {
            await RefuseAsync(context, new AdminAnswer(StatusCodes.Status413PayloadTooLarge, AdminAnswer.PlainText, "This request must not have a body.\n"));
        }
        else
        {
            await AnswerAsync(context, await route(context.Request.Query, context.RequestAborted));
        }
    }

    private static async Task PostAsync(HttpContext context, Func<ReadOnlyMemory<byte>, ValueTask<AdminAnswer>> begin)
    {
        if (!HttpMethods.IsPost(context.Request.Method))
        {
            context.Response.Headers.Allow = "POST";
            await AnswerAsync(context, new AdminAnswer(StatusCodes.Status405MethodNotAllowed, AdminAnswer.PlainText, "POST only.\n"));
            return;
        }

        var refusal = AdminBody.Refusal(context.Request);
        var body = ReadOnlyMemory<byte>.Empty;
        if (refusal is null)
        {
            (body, refusal) = await AdminBody.ReadAsync(context.Request, context.RequestAborted);
        }

        if (refusal is { } refused)
        {
            await RefuseAsync(context, refused);
            return;
        }

        await AnswerAsync(context, await begin(body));
    }

    private static async Task RefuseAsync(HttpContext context, AdminAnswer refusal)
    {
        await AdminBody.DropAsync(context.Request, context.RequestAborted);
        context.Response.Headers.Connection = "close";
        await AnswerAsync(context, refusal);
    }

    private static bool IsOwnAddress(HttpContext context) =>
        string.Equals(context.Request.Host.Host, "localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(context.Request.Host.Host, out var address) && (IPAddress.IsLoopback(address) || address.Equals(context.Connection.LocalIpAddress)));

    private static Task AnswerAsync(HttpContext context, AdminAnswer answer)
    {
        context.Response.StatusCode = answer.Status;
        context.Response.ContentType = answer.ContentType;
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        if (answer.Status == StatusCodes.Status401Unauthorized)
        {
            // Do not advertise Basic: a browser would prompt for credentials, then send them on requests from any page.
            context.Response.Headers.WWWAuthenticate = "Bearer";
        }

        if (answer.By is { } node)
        {
            context.Response.Headers[AdminAnswer.ByHeader] = node.ToString();
        }

        return context.Response.WriteAsync(answer.Body, Encoding.UTF8, context.RequestAborted);
    }
}
