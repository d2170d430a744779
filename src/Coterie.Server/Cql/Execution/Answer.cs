using Coterie.Coordinator;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Begins and ends a request's response frame. The fields that precede the body (trace id, warnings and custom payload; native protocol v4
/// §2.2) must be known when the frame begins.
/// </summary>
internal static class Answer
{
    /// <summary>Smaller bodies are not worth compressing.</summary>
    private const int CompressedBytesMin = 512;

    public static void Begin(ClientRequest request) => Begin(request, null, null);

    /// <summary>Begins a response that carries the replica report, if any, and the request's warnings.</summary>
    public static void Begin(ClientRequest request, ReplicaReport? report, ClusterMetadata? metadata)
    {
        if (report is not null)
        {
            request.Trace?.Note(report, metadata);
            report = request.Payload.WantsReport ? report : null;
        }

        var frame = request.Response;
        frame.BeginFrame((request.Trace is { IsAskedFor: true } ? FrameFlags.Tracing : FrameFlags.None)
            | (report is null ? FrameFlags.None : FrameFlags.CustomPayload)
            | (request.Warnings.Length == 0 ? FrameFlags.None : FrameFlags.Warning));
        if (request.Trace is { IsAskedFor: true } trace)
        {
            Span<byte> id = stackalloc byte[16];
            trace.Id.TryWriteBytes(id, bigEndian: true, out _);
            frame.Write(id);
        }

        if (request.Warnings.Length > 0)
        {
            frame.WriteStringList(request.Warnings);
        }

        if (report is not null)
        {
            frame.WriteShort(1);
            frame.WriteString(PayloadRequest.ReportKey);
            frame.WriteBytes(ReplicaReportJson.Of(report, metadata));
        }
    }

    public static void End(ClientRequest request, Opcode opcode)
    {
        if (request.Session.CompressesBodies && request.Response.Body.Length >= CompressedBytesMin)
        {
            Lz4Body.Compress(request.Response);
        }

        request.Response.EndFrame(opcode, request.Header.Stream, request.Header.Version);
        request.Trace?.End();
    }

    public static void Void(ClientRequest request, ReplicaReport? report, ClusterMetadata? metadata)
    {
        Begin(request, report, metadata);
        ResultMessages.WriteVoid(request.Response);
        End(request, Opcode.Result);
    }

    /// <param name="level">The level that failed, if it is not the request's.</param>
    public static void FailedWrite(ClientRequest request, in WriteFailure failure, ClusterMetadata metadata, ConsistencyLevel? level = null)
    {
        request.Trace?.Fail(failure.Outcome.Result.ToString());
        Begin(request, failure.Report, metadata);
        CqlErrors.WriteFailedWrite(
            request.Response, failure.Outcome, level ?? request.Parameters.Consistency, level is null && request.Payload.Required > 0,
            failure.Type, request.Header.Version, metadata);
        End(request, Opcode.Error);
    }

    public static void FailedRead(ClientRequest request, in RequestOutcome outcome, ReplicaReport? report, ClusterMetadata metadata)
    {
        request.Trace?.Fail(outcome.Result.ToString());
        Begin(request, report, metadata);
        CqlErrors.WriteFailedRead(request.Response, outcome, request.Parameters.Consistency, request.Payload.Required > 0, request.Header.Version, metadata);
        End(request, Opcode.Error);
    }

    /// <summary>Writes an error response, discarding any partly written response.</summary>
    public static void Error(ClientRequest request, Exception error)
    {
        request.Response.Clear();
        request.Trace?.Fail(CqlErrors.CodeOf(error).ToString());
        Begin(request);
        CqlErrors.Write(request.Response, error, request.Header.Version);
        End(request, Opcode.Error);
    }
}

/// <summary>The outcome and type of a failed write.</summary>
internal readonly record struct WriteFailure(RequestOutcome Outcome, WriteType Type, ReplicaReport? Report);
