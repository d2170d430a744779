using System.Globalization;
using System.IO.Hashing;
using System.Net;
using System.Text.Json.Nodes;
using Coterie.Cluster.Metadata.View;
using Coterie.Dynamo;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Signing;
using Coterie.Model.Pooling;
using Coterie.Node;
using Coterie.Server;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Dynamo;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Dynamo;

/// <summary>The DynamoDB API's HTTP layer: reads the body within limits, calls the node, and adds the headers that SDKs expect.</summary>
/// <param name="gate">Verifies request signatures. Null if authentication is off.</param>
internal sealed class DynamoRequests(CoterieNode node, SignatureGate? gate, DynamoOptions options)
{
    private const string JsonType = "application/x-amz-json-1.0";

    /// <summary>Memory budgets for request bodies and for the objects parsed from them. Each budget is large enough for the largest request.</summary>
    private readonly RequestBudget _budget = new(4L * DynamoLimits.RequestBytesMax);
    private readonly RequestBudget _objects = new((long)DynamoLimits.RequestTokensMax * DynamoCompiler.TokenBytes);
    private readonly AllowedOrigins _origins = new(options.Origins);
    private readonly string _run = Guid.NewGuid().ToString("N")[..16];
    private long _count;

    private DynamoFrontend Frontend => node.Dynamo ?? throw DynamoException.Unavailable($"This node is {node.Status.Description}");

    public async Task AnswerAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        if (_origins.Admit(request, response.Headers))
        {
            return;
        }

        if (HttpMethods.IsGet(request.Method) && !IsFromForeignPage(request))
        {
            await AnswerGetAsync(context);
            return;
        }

        node.Counters.Server.Requests.Increment();
        var answer = await TakeAsync(context);
        if (answer.IsError)
        {
            node.Counters.Server.Errors.Increment();
        }

        if (answer.IsThrottled || answer.Status >= StatusCodes.Status500InternalServerError)
        {
            var reason = answer is { IsThrottled: true, IsTimeout: false } ? FailureReason.Overloaded
                : answer.Status == StatusCodes.Status503ServiceUnavailable ? FailureReason.Unavailable
                : FailureReason.Failed;
            node.Counters.Server.Failures(reason).Increment();
        }

        var body = answer.Body;
        if (ContentCoding.ForResponse(request.Headers.AcceptEncoding is [var accepted, ..] ? accepted : null, body.Length) is { } coding
            && HeapRoom.Has(2L * body.Length))
        {
            body = coding.Compress(body.Span);
            response.Headers.ContentEncoding = coding.Name;
        }

        if (answer.Status == StatusCodes.Status503ServiceUnavailable)
        {
            // SDKs retry on the same connection while it is open. A balancer or DNS can send only a new one to another node.
            response.Headers.Connection = "close";
        }

        response.StatusCode = answer.Status;
        response.ContentType = JsonType;
        response.ContentLength = body.Length;
        response.Headers["x-amzn-RequestId"] = string.Create(CultureInfo.InvariantCulture, $"{_run}{Interlocked.Increment(ref _count):x16}");
        response.Headers["x-amz-crc32"] = Crc32.HashToUInt32(body.Span).ToString(CultureInfo.InvariantCulture);

        // Kestrel copies all of a write into its own buffers before it waits for the client.
        for (var sent = 0; sent < body.Length; sent += Limits.FlushedBytesMax)
        {
            await response.Body.WriteAsync(body.Slice(sent, Math.Min(Limits.FlushedBytesMax, body.Length - sent)));
        }
    }

    private async Task<DynamoAnswer> TakeAsync(HttpContext context)
    {
        var (body, charged) = (new RequestBody(_budget), 0L);
        try
        {
            if (IsFromForeignPage(context.Request))
            {
                throw new DynamoException(
                    DynamoException.AccessDeniedType,
                    "Without authentication, requests from web pages are refused unless DynamoDb:AllowedOrigins lists their origin",
                    StatusCodes.Status403Forbidden);
            }

            // Check readiness first: a starting node has no keys yet, and must not report a valid key as unknown.
            _ = Frontend;
            var from = new IPEndPoint(context.Connection.RemoteIpAddress ?? IPAddress.None, context.Connection.RemotePort);
            var claim = gate is null ? null : await CheckHeadersAsync(gate, context.Request, from);
            await body.ReadAsync(context.Request);
            var login = gate?.Admit(claim!, context.Request, from, body.Bytes.Span);

            // Inflate after the signature check: the signature covers the bytes as sent, and an unsigned body must not cost more than its size.
            if (ContentCoding.Named(context.Request.Headers.ContentEncoding.ToString()) is { } coding)
            {
                body.Inflate(coding);
            }

            var memory = DynamoCompiler.MemoryFor(body.Bytes.Span);
            charged = memory == 0 || _objects.TryTake(memory) ? memory : throw RequestBody.Overloaded();
            var target = HttpMethods.IsPost(context.Request.Method) ? context.Request.Headers["X-Amz-Target"].ToString() : "";
            var operation = target.Split('.', 2) is ["DynamoDB_20120810" or "DynamoDBStreams_20120810", var name] ? name : target.Contains('.', StringComparison.Ordinal) ? target : "";
            return await Frontend.AnswerAsync(new DynamoRequest(
                operation, body.Bytes, login, from, context.Request.Host.Value ?? "",
                SignatureClaim.RegionIn(context.Request.Headers.Authorization.ToString()), options.Accepted));
        }
        catch (DynamoException refusal)
        {
            return DynamoAnswer.Of(refusal);
        }
        catch (MetadataUnavailableException unconfirmed)
        {
            return DynamoAnswer.Of(DynamoException.Unavailable(unconfirmed.Message));
        }
        finally
        {
            body.Release();
            _objects.Return(charged);
        }
    }

    /// <summary>Confirms the metadata before it reports an access key as unknown.</summary>
    private async ValueTask<SignatureClaim> CheckHeadersAsync(SignatureGate signatures, HttpRequest request, IPEndPoint from)
    {
        var roles = node.Metadata.Roles;
        try
        {
            return signatures.CheckHeaders(request, from);
        }
        catch (DynamoException refusal) when (refusal.DependsOnMetadata)
        {
            await node.ConfirmMetadataAsync(refusal.Message);
            if (ReferenceEquals(roles, node.Metadata.Roles))
            {
                throw;
            }
        }

        return signatures.CheckHeaders(request, from);
    }

    /// <summary>Detects requests from unlisted, non-local web pages when authentication is off. The Host header proves nothing, because of DNS rebinding and because SDKs
    /// may send any host name. Only browsers send Origin or Referer, and a page cannot forge those headers.</summary>
    private bool IsFromForeignPage(HttpRequest request) =>
        gate is null && (request.Headers.Origin.FirstOrDefault() ?? request.Headers.Referer.FirstOrDefault()) is { } page
            && !(Uri.TryCreate(page, UriKind.Absolute, out var origin) && origin.IsLoopback) && !_origins.Contains(page);

    /// <summary>
    /// Serves load balancer probes as ScyllaDB's Alternator does: <c>/</c> reports whether the node is serving, and <c>/localnodes</c>
    /// lists a data centre's healthy nodes.
    /// </summary>
    private Task AnswerGetAsync(HttpContext context)
    {
        var (request, response, status, metadata) = (context.Request, context.Response, node.Status, node.Metadata);
        if (request.Path == "/")
        {
            response.ContentType = "text/plain; charset=utf-8";
            response.StatusCode = status.TakesRequests ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
            return response.WriteAsync($"{(status.TakesRequests ? "healthy" : status.Name)}: {request.Host}");
        }

        if (!status.IsUp || request.Path.Value != "/localnodes")
        {
            response.StatusCode = status.IsUp ? StatusCodes.Status404NotFound : StatusCodes.Status503ServiceUnavailable;
            return Task.CompletedTask;
        }

        var (datacenter, rack) = (request.Query["dc"].FirstOrDefault() ?? metadata.Nodes[node.Id].Datacenter, request.Query["rack"].FirstOrDefault());
        var hosts = LocalNodes.Among(metadata.Nodes.Values, node.Liveness!, datacenter, rack);
        response.ContentType = "application/json";
        return response.WriteAsync(new JsonArray([.. hosts.Select(static host => JsonValue.Create(host))]).ToJsonString());
    }
}
