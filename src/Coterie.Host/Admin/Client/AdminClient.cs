using System.Globalization;
using System.Net;
using System.Security.Authentication;
using System.Text.Json.Serialization.Metadata;
using Coterie.Clients.Cql;
using Coterie.Host.Admin.Access;
using Coterie.Host.Admin.Peers;
using Coterie.Protocol;

namespace Coterie.Host.Admin;

/// <summary>The HTTP client for a node's admin address. That node, the contact node, forwards requests that are meant for other nodes. If an earlier version
/// does not support forwarding, the target node is contacted at its own admin address.</summary>
public sealed class AdminClient : IDisposable
{
    /// <summary>The query parameter for the forwarding timeout in ms. It is below the client's own, so the contact node can name a silent peer.</summary>
    internal const string TimeoutName = "patience_ms";

    public static TimeSpan UsualPatience { get; } = TimeSpan.FromSeconds(5);

    private const double PeerPart = 0.9;
    private const int AnswerBytesMax = 64 << 20;

    private readonly TimeSpan _patience;
    private readonly CertificateTrust? _trust;
    private readonly HttpClient _client;

    /// <param name="patience">The timeout for a response, including the time to connect.</param>
    /// <param name="credentials">A role's credentials for paths that need a login, or null to send none.</param>
    /// <param name="trust">Validates the node's TLS certificate. Null for unencrypted HTTP.</param>
    /// <param name="askedFor">The client on whose behalf requests are made, or null if there is none.</param>
    public AdminClient(TimeSpan patience, CqlCredentials? credentials = null, CertificateTrust? trust = null, AskedFor? askedFor = null)
    {
        (_patience, _trust) = (patience, trust);
        _client = CreateClient(patience, credentials, askedFor);
    }

    public AdminClient()
        : this(UsualPatience)
    {
    }

    /// <summary>The host names that the contact node's certificate may have in place of its IP address.</summary>
    public IReadOnlyList<string> ContactHosts { get; init; } = [];

    /// <exception cref="AdminRefusedException">The node rejected the request.</exception>
    /// <exception cref="IOException">The node does not answer.</exception>
    public Task<TReport> GetAsync<TReport>(AdminTarget target, string path, JsonTypeInfo<TReport> type, CancellationToken cancellationToken) =>
        AskAsync(target, path, GetAsync, content => content.ReadFromJsonAsync(type, cancellationToken), cancellationToken);

    /// <returns>Null if the node does not answer or refuses, as one does that is starting or whose version lacks the path.</returns>
    internal async Task<TReport?> TryGetAsync<TReport>(
        AdminTarget target, string path, JsonTypeInfo<TReport> type, CancellationToken cancellationToken)
        where TReport : class
    {
        try
        {
            return await GetAsync(target, path, type, cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <exception cref="AdminRefusedException">The node rejected the request.</exception>
    /// <exception cref="IOException">The node does not answer.</exception>
    public Task<string> GetTextAsync(AdminTarget target, string path, CancellationToken cancellationToken) =>
        AskAsync<string>(target, path, GetAsync, async content => await content.ReadAsStringAsync(cancellationToken), cancellationToken);

    /// <exception cref="AdminRefusedException">The node rejected the request.</exception>
    /// <exception cref="IOException">The node does not answer.</exception>
    public async Task<TReply> PostAsync<TRequest, TReply>(
        AdminTarget target, string path, TRequest request, JsonTypeInfo<TRequest> requestType, JsonTypeInfo<TReply> replyType, CancellationToken cancellationToken)
    {
        using var body = JsonContent.Create(request, requestType);
        return await AskAsync(
            target, path, (address, cancel) => _client.PostAsync(address, body, cancel), content => content.ReadFromJsonAsync(replyType, cancellationToken), cancellationToken);
    }

    public void Dispose() => _client.Dispose();

    private HttpClient CreateClient(TimeSpan maxWait, CqlCredentials? credentials, AskedFor? askedFor)
    {
        // Connecting may use the whole timeout, because it takes seconds in a new process that gets little CPU time.
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = maxWait };
        handler.SslOptions.CertificateChainPolicy = CertificateTrust.SystemPolicy;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            var remaining = NamedEndPoint.Match(ContactHosts, certificate, errors);
            var problem = _trust?.Problem(certificate, chain, remaining, CertificateTrust.ServerAuthOid);
            return problem is null ? true : throw new AuthenticationException($"it is not trusted: {problem}");
        };
        var client = new HttpClient(handler) { Timeout = maxWait, MaxResponseContentBufferSize = AnswerBytesMax };
        client.DefaultRequestHeaders.Authorization = credentials is null ? null : BasicCredentials.Header(credentials);
        if (askedFor is not null)
        {
            client.DefaultRequestHeaders.Add(AskedFor.Header, askedFor.Text);
        }

        return client;
    }

    private string Address(IPEndPoint admin, string path) => $"{(_trust is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps)}://{admin}{path}";

    private Task<HttpResponseMessage> GetAsync(string address, CancellationToken cancellationToken) => _client.GetAsync(address, cancellationToken);

    private async Task<TAnswer> AskAsync<TAnswer>(
        AdminTarget target,
        string path,
        Func<string, CancellationToken, Task<HttpResponseMessage>> send,
        Func<HttpContent, Task<TAnswer?>> read,
        CancellationToken cancellationToken)
    {
        if (target.Peer is not { } peer)
        {
            return await AskAtAsync(target.Contact, path, send, read, cancellationToken);
        }

        try
        {
            var passed = string.Create(CultureInfo.InvariantCulture, $"{PeerAdminProxy.PathOf(peer.Id)}{path}?{TimeoutName}={_patience.TotalMilliseconds * PeerPart:0}");
            return await AskAtAsync(target.Contact, passed, send, read, cancellationToken);
        }
        catch (AdminRefusedException refusal) when (refusal.IsForwardingUnsupported)
        {
            // The contact node or the target runs an earlier version, so contact the target directly.
        }

        var own = IPEndPoint.Parse(peer.AdminAddress);
        var there = await AskAtAsync(own, "/api/status", GetAsync, content => content.ReadFromJsonAsync(AdminJson.Default.StatusReport, cancellationToken), cancellationToken);
        return there.Node == peer.Id
            ? await AskAtAsync(own, path, send, read, cancellationToken)
            : throw new IOException($"another node answers at {own}: {peer.Label} is on another machine and runs an earlier version, which can only be queried from that machine");
    }

    private async Task<TAnswer> AskAtAsync<TAnswer>(
        IPEndPoint admin,
        string path,
        Func<string, CancellationToken, Task<HttpResponseMessage>> send,
        Func<HttpContent, Task<TAnswer?>> read,
        CancellationToken cancellationToken)
    {
        try
        {
            using var reply = await send(Address(admin, path), cancellationToken);
            if (!reply.IsSuccessStatusCode)
            {
                var reason = (await reply.Content.ReadAsStringAsync(cancellationToken)).Trim();
                reason = reason.Length > 0 ? reason : $"HTTP status {(int)reply.StatusCode} without a reason; see the node's log";
                throw reply.StatusCode == HttpStatusCode.GatewayTimeout
                    ? new IOException(reason)
                    : new AdminRefusedException(admin, (int)reply.StatusCode, reason) { IsFromPeer = reply.Headers.Contains(AdminAnswer.ByHeader) };
            }

            return await read(reply.Content) ?? throw new IOException($"{admin} sent an empty answer");
        }
        catch (Exception e) when (e is HttpRequestException or System.Text.Json.JsonException or TaskCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"no node answers at the admin address {admin}: {Reason(e)}", e);
        }
    }

    private static string Reason(Exception error) => error switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } or System.Text.Json.JsonException =>
            "this is not a node's admin port (9180 by default)",
        TaskCanceledException => "it did not answer in time",
        HttpRequestException { InnerException: System.Net.Sockets.SocketException socket } => socket.Message,
        HttpRequestException { InnerException: AuthenticationException tls } => tls.Message,
        _ => error.Message,
    };
}

/// <summary>A node rejected an admin request and gave a reason.</summary>
public sealed class AdminRefusedException(IPEndPoint admin, int status, string reason) : IOException($"{admin} refused: {reason}")
{
    /// <summary>The HTTP status code.</summary>
    public int Status { get; } = status;

    public string Reason { get; } = reason;

    /// <summary>True if the request was denied because the caller is unauthenticated or not authorized.</summary>
    public bool IsOfAccess => Status is (int)HttpStatusCode.Unauthorized or (int)HttpStatusCode.Forbidden;

    /// <summary>True if the rejection came from a peer to which the contact node forwarded the request.</summary>
    internal bool IsFromPeer { get; init; }

    /// <summary>True if the contact node cannot forward requests to the target node.</summary>
    internal bool IsForwardingUnsupported => !IsFromPeer && (Status is (int)HttpStatusCode.NotFound or (int)HttpStatusCode.NotImplemented);
}
