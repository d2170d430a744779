using Coterie.Coordinator;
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
    public static void Begin(ClientRequest request, Vote? vote, ClusterMetadata? metadata)
    {
        if (vote is not null)
        {
            request.Trace?.Note(vote, metadata);
            vote = request.Payload.WantsVote ? vote : null;
        }

        var frame = request.Response;
        frame.BeginFrame((request.Trace is { IsAskedFor: true } ? FrameFlags.Tracing : FrameFlags.None)
            | (vote is null ? FrameFlags.None : FrameFlags.CustomPayload)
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

        if (vote is not null)
        {
            frame.WriteShort(1);
            frame.WriteString(PayloadRequest.VoteKey);
            frame.WriteBytes(VoteJson.Of(vote, metadata));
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

    public static void Void(ClientRequest request, Vote? vote, ClusterMetadata? metadata)
    {
        Begin(request, vote, metadata);
        ResultMessages.WriteVoid(request.Response);
        End(request, Opcode.Result);
    }

    public static void FailedWrite(ClientRequest request, in WriteFailure failure, ClusterMetadata metadata)
    {
        request.Trace?.Fail(failure.Outcome.Result.ToString());
        Begin(request, failure.Vote, metadata);
        CqlErrors.WriteOfWrite(
            request.Response, failure.Outcome, request.Parameters.Consistency, request.Payload.Required > 0, failure.Type, request.Header.Version, metadata);
        End(request, Opcode.Error);
    }

    public static void FailedRead(ClientRequest request, in RequestOutcome outcome, Vote? vote, ClusterMetadata metadata)
    {
        request.Trace?.Fail(outcome.Result.ToString());
        Begin(request, vote, metadata);
        CqlErrors.WriteOfRead(request.Response, outcome, request.Parameters.Consistency, request.Payload.Required > 0, request.Header.Version, metadata);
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
internal readonly record struct WriteFailure(RequestOutcome Outcome, WriteType Type, Vote? Vote);
