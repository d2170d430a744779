using System.Buffers.Binary;
using System.Globalization;
using Coterie.Cluster.Metadata.View;
using Coterie.Coordinator;
using Coterie.Cql;
using Coterie.Model.Consistency;
using Coterie.Model.Deletes;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Time;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>
/// Converts exceptions and failed outcomes into ERROR bodies (native protocol v4 §9, v5 §8). Messages that drivers and users know from
/// Cassandra keep Cassandra's wording.
/// </summary>
internal static class CqlErrors
{
    /// <summary>The error code for an exception. <see cref="ErrorCode.Server"/> if the exception is unexpected.</summary>
    public static ErrorCode CodeOf(Exception exception) => exception switch
    {
        ClientErrorException client => client.Code,
        UnpreparedException => ErrorCode.Unprepared,
        AlreadyExistsException => ErrorCode.AlreadyExists,
        CqlSyntaxException => ErrorCode.Syntax,
        CqlUnauthorizedException => ErrorCode.Unauthorized,
        CqlInvalidException => ErrorCode.Invalid,
        CqlConfigurationException => ErrorCode.Configuration,
        CqlFunctionException => ErrorCode.FunctionFailure,
        OverLimitException or LastTimestampException => ErrorCode.Invalid,
        MalformedDataException => ErrorCode.Protocol,
        OperationCanceledException or OutOfMemoryException => ErrorCode.Overloaded,
        MetadataUnavailableException { Unconfirmed: not null } => ErrorCode.Unavailable,

        // The change may still commit. A server error would make drivers assume that the node is broken and try the next one.
        MetadataUnavailableException => ErrorCode.WriteTimeout,
        _ => ErrorCode.Server,
    };

    /// <summary>Why the request of an ERROR frame failed. Null if the request was at fault, or if a trace or a warning precedes the code.</summary>
    public static FailureReason? FailureOf(ReadOnlySpan<byte> frame) =>
        FrameHeader.Read(frame).Flags != FrameFlags.None ? null : (ErrorCode)BinaryPrimitives.ReadInt32BigEndian(frame[FrameHeader.Size..]) switch
        {
            ErrorCode.Unavailable => FailureReason.Unavailable,
            ErrorCode.Overloaded => FailureReason.Overloaded,
            ErrorCode.WriteTimeout or ErrorCode.ReadTimeout or ErrorCode.WriteFailure or ErrorCode.ReadFailure => FailureReason.Failed,
            ErrorCode.Server => FailureReason.Failed,
            _ => null,
        };

    /// <summary>Whether the exception is a bug or corruption to be logged, rather than a client error or a cluster state.</summary>
    public static bool IsUnexpected(Exception exception) =>
        CodeOf(exception) == ErrorCode.Server && exception is not ClientErrorException;

    public static void Write(FrameWriter frame, Exception exception, byte version = ProtocolVersions.V4)
    {
        var code = CodeOf(exception);
        WriteHead(frame, code, MessageOf(exception));
        switch (exception)
        {
            case UnpreparedException unprepared:
                frame.WriteShortBytes(unprepared.Id.Span);
                break;
            case AlreadyExistsException exists:
                frame.WriteString(exists.Keyspace);
                frame.WriteString(exists.Table);
                break;
            case CqlFunctionException failure:
                frame.WriteString(Server.SystemKeyspaces.System);
                frame.WriteString(failure.Function);
                frame.WriteShort(failure.ArgumentTypes.Count);
                foreach (var type in failure.ArgumentTypes)
                {
                    frame.WriteString(type);
                }

                break;
            case ClientErrorException { Code: ErrorCode.Unavailable }:
                var alone = new RequestOutcome(RequestResult.Unavailable, Required: 1, Answered: 0, Failed: 0, DataPresent: false);
                WriteCounts(frame, code, alone, ConsistencyLevel.One, version, null);
                break;
            case MetadataUnavailableException { Unconfirmed: { } count }:
                var refusal = new RequestOutcome(RequestResult.Unavailable, count.Required, count.Answered, Failed: 0, DataPresent: false);
                WriteCounts(frame, code, refusal, ConsistencyLevel.Serial, version, null);
                break;
            case MetadataUnavailableException:
                var outcome = new RequestOutcome(RequestResult.Timeout, Required: 1, Answered: 0, Failed: 0, DataPresent: false);
                WriteCounts(frame, code, outcome, ConsistencyLevel.Serial, version, null);
                WriteTypeOf(frame, code, WriteType.CompareAndSet, version);
                break;
        }
    }

    /// <summary>Writes an error that has only a code and a message.</summary>
    public static void Write(FrameWriter frame, ErrorCode code, string message) => WriteHead(frame, code, message);

    /// <param name="isCounted">Whether the replica count came from the custom payload instead of the consistency level.</param>
    /// <param name="metadata">Supplies the addresses of the failed replicas, which protocol v5 reports.</param>
    public static ErrorCode WriteFailedWrite(
        FrameWriter frame, in RequestOutcome outcome, ConsistencyLevel level, bool isCounted, WriteType type, byte version = ProtocolVersions.V4, ClusterMetadata? metadata = null)
    {
        var code = outcome.Result switch
        {
            RequestResult.Unavailable => ErrorCode.Unavailable,
            RequestResult.Timeout => ErrorCode.WriteTimeout,
            RequestResult.Failure => ErrorCode.WriteFailure,
            RequestResult.Overloaded => ErrorCode.Overloaded,
            _ => throw new BrokenRequestException("an error is written for a success"),
        };
        WriteHead(frame, code, outcome == RequestOutcome.NoRoomForId ? PayloadRequest.NoRoomForId : TextOf(outcome, level, isCounted));
        WriteCounts(frame, code, outcome, level, version, metadata);
        if (code is ErrorCode.WriteTimeout or ErrorCode.WriteFailure)
        {
            WriteTypeOf(frame, code, type, version);
        }

        return code;
    }

    public static ErrorCode WriteFailedRead(
        FrameWriter frame, in RequestOutcome outcome, ConsistencyLevel level, bool isCounted, byte version = ProtocolVersions.V4, ClusterMetadata? metadata = null)
    {
        var code = outcome.Result switch
        {
            RequestResult.Unavailable => ErrorCode.Unavailable,
            RequestResult.Timeout => ErrorCode.ReadTimeout,
            RequestResult.Failure => ErrorCode.ReadFailure,
            RequestResult.Overloaded => ErrorCode.Overloaded,
            _ => throw new BrokenRequestException("an error is written for a success"),
        };
        WriteHead(frame, code, TextOf(outcome, level, isCounted));
        WriteCounts(frame, code, outcome, level, version, metadata);
        if (code is ErrorCode.ReadTimeout or ErrorCode.ReadFailure)
        {
            frame.WriteByte(outcome.DataPresent ? (byte)1 : (byte)0);
        }

        return code;
    }

    private static void WriteTypeOf(FrameWriter frame, ErrorCode code, WriteType type, byte version)
    {
        frame.WriteString(NameOf(type));
        if (code == ErrorCode.WriteTimeout && type == WriteType.CompareAndSet && version >= ProtocolVersions.V5)
        {
            // The contention count. It is reported as 0, because a leader serializes the writes.
            frame.WriteShort(0);
        }
    }

    private static string NameOf(WriteType type) => type switch
    {
        WriteType.Batch => "BATCH",
        WriteType.BatchLog => "BATCH_LOG",
        WriteType.UnloggedBatch => "UNLOGGED_BATCH",
        WriteType.CompareAndSet => "CAS",
        WriteType.Counter => "COUNTER",
        _ => "SIMPLE",
    };

    private static void WriteHead(FrameWriter frame, ErrorCode code, string message)
    {
        frame.WriteInt((int)code);
        frame.WriteString(message);
    }

    private static void WriteCounts(FrameWriter frame, ErrorCode code, in RequestOutcome outcome, ConsistencyLevel level, byte version, ClusterMetadata? metadata)
    {
        switch (code)
        {
            case ErrorCode.Unavailable:
                frame.WriteShort((int)level);
                frame.WriteInt(outcome.Required);
                frame.WriteInt(outcome.Answered);
                break;
            case ErrorCode.WriteTimeout or ErrorCode.ReadTimeout:
                frame.WriteShort((int)level);
                frame.WriteInt(outcome.Answered);
                frame.WriteInt(outcome.Required);
                break;
            case ErrorCode.WriteFailure or ErrorCode.ReadFailure:
                frame.WriteShort((int)level);
                frame.WriteInt(outcome.Answered);
                frame.WriteInt(outcome.Required);
                if (version == ProtocolVersions.V4)
                {
                    frame.WriteInt(outcome.Failed);
                }
                else
                {
                    WriteReasons(frame, outcome, metadata);
                }

                break;
        }
    }

    /// <summary>Writes the v5 map of failed replicas. The reason is always Unknown: no specific code is known to apply.</summary>
    private static void WriteReasons(FrameWriter frame, in RequestOutcome outcome, ClusterMetadata? metadata)
    {
        const int Unknown = 0;
        var count = frame.ReserveInt();
        var written = 0;
        foreach (var replica in outcome.FailedReplicas ?? [])
        {
            if (metadata is not null && metadata.Nodes.TryGetValue(replica, out var node))
            {
                frame.WriteAddress(node.CqlAddress.Address);
                frame.WriteShort(Unknown);
                written++;
            }
        }

        frame.PatchInt(count, written);
    }

    private static string TextOf(in RequestOutcome outcome, ConsistencyLevel level, bool isCounted) => outcome.Result switch
    {
        _ when outcome.IsRangeLost => RangeLoss.Advice,
        _ when outcome.LacksLeader => Text($"{outcome.Answered} replicas are alive, but they have not elected a leader yet"),
        _ when outcome.IsFloorAhead => FloorReset.Advice,
        RequestResult.Unavailable when isCounted => Text($"Cannot reach as many replicas as {PayloadRequest.RequiredKey} asks for: {outcome.Required} are required, {outcome.Answered} are alive"),
        RequestResult.Unavailable when level == ConsistencyLevel.LocalOne && outcome.Required > 1 =>
            Text($"Cannot achieve consistency level LOCAL_ONE, which is served as LOCAL_QUORUM: {outcome.Required} replicas are required, ")
            + Text($"{outcome.Answered} are alive. The level ONE needs a single replica, but can miss acknowledged writes"),
        RequestResult.Unavailable => Text($"Cannot achieve consistency level {ConsistencyLevelNames.Format(level)}: {outcome.Required} replicas are required, {outcome.Answered} are alive"),
        RequestResult.Timeout => Text($"Operation timed out - received only {outcome.Answered} responses of {outcome.Required}"),
        RequestResult.Failure => Text($"Operation failed - received {outcome.Answered} responses of {outcome.Required} and {outcome.Failed} failures"),
        _ => "Too many requests are under way at the coordinator or the replicas, or too many replicas are starting at new addresses",
    };

    private static string MessageOf(Exception exception) => exception switch
    {
        UnpreparedException unprepared => $"Prepared query with ID {Convert.ToHexStringLower(unprepared.Id.Span)} not found (either the query was not " +
            "prepared on this host (maybe the host has been restarted?) or you have prepared too many queries and it has been evicted from the internal cache)",
        OperationCanceledException => "The node is stopping",
        _ when !IsUnexpected(exception) => exception.Message,
        BrokenRequestException or BrokenInvariantException => exception.Message,
        _ => $"The server failed to answer ({exception.GetType().Name}); see its log for details",
    };

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
