using System.Globalization;
using System.Text;
using Coterie.Model;

namespace Coterie.Protocol;

/// <summary>
/// The options in a request's custom payload (native protocol v4 §2.2, flag 0x04). Other keys are ignored.
/// <c>coterie.required</c>: how many replicas must reply, overriding the consistency level; four big-endian bytes or ASCII digits. These
/// are unambiguous: the count is at most the number of nodes, so its first byte is zero, which is not an ASCII digit.
/// <c>coterie.id</c>: a 16-byte idempotency key for a counter increment, so that a retry counts only once.
/// <c>coterie.staleness</c>: the age that a read accepts, in milliseconds, as ASCII digits.
/// <c>coterie.vote</c>, with any value: requests a replica report in the response's payload.
/// <c>coterie.any-timestamp</c>, with any value: the timestamps are copied or chosen on purpose, so their limits do not apply.
/// <c>traceparent</c>: the client's trace that the request belongs to (W3C Trace Context).
/// </summary>
/// <param name="Required">0 if the payload does not specify it.</param>
public readonly record struct PayloadRequest(int Required, bool WantsReport)
{
    public const string ReportKey = "coterie.vote";
    public const string RequiredKey = "coterie.required";
    public const string StalenessKey = "coterie.staleness";
    public const string IdKey = "coterie.id";
    public const string AnyTimestampKey = "coterie.any-timestamp";

    /// <summary>The message of the Overloaded error for an increment whose row has no room for its id. Clients match this text.</summary>
    public const string NoRoomForId = $"The row has no room for another {IdKey}. Nothing was applied; the increment can be sent without an id";

    /// <summary>A traceparent has 55 bytes; later versions of the standard may make it longer.</summary>
    private const int TraceParentBytesMax = 100;

    /// <summary>The idempotency key of a counter increment. Null if the payload has none.</summary>
    public Guid? Id { get; init; }

    public bool HasAnyTimestamp { get; init; }

    /// <summary>Null if the payload has none.</summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>The W3C traceparent value as received. Null if the payload has none.</summary>
    public string? TraceParent { get; init; }

    /// <summary>Reads the [bytes map] at the front of a body.</summary>
    /// <exception cref="MalformedDataException">The map is malformed.</exception>
    /// <exception cref="ClientErrorException">A value is invalid. The message is well formed, so the connection stays open.</exception>
    public static PayloadRequest Read(ref BodyReader reader)
    {
        var required = 0;
        var wantsReport = false;
        var hasAnyTimestamp = false;
        Guid? id = null;
        TimeSpan? staleness = null;
        string? traceParent = null;
        var count = reader.ReadCount(bytesEach: 6);
        for (var i = 0; i < count; i++)
        {
            var key = reader.ReadStringBytes().Span;
            var value = reader.ReadBytes();
            if (key.SequenceEqual("coterie.vote"u8))
            {
                wantsReport = true;
            }
            else if (key.SequenceEqual("coterie.any-timestamp"u8))
            {
                hasAnyTimestamp = true;
            }
            else if (key.SequenceEqual("coterie.required"u8))
            {
                required = ReadRequired(value.GetValueOrDefault().Span);
            }
            else if (key.SequenceEqual("coterie.staleness"u8))
            {
                staleness = int.TryParse(value.GetValueOrDefault().Span, NumberStyles.None, CultureInfo.InvariantCulture, out var accepted)
                    ? TimeSpan.FromMilliseconds(accepted)
                    : throw ClientErrorException.Invalid($"The payload's {StalenessKey} must be up to {int.MaxValue} ms, in digits");
            }
            else if (key.SequenceEqual("coterie.id"u8))
            {
                id = value is { Length: 16 } bytes ? new Guid(bytes.Span, bigEndian: true) : throw ClientErrorException.Invalid($"The payload's {IdKey} has not 16 bytes");
            }
            else if (key.SequenceEqual("traceparent"u8) && value is { Length: <= TraceParentBytesMax } text)
            {
                traceParent = Encoding.ASCII.GetString(text.Span);
            }
        }

        return new PayloadRequest(required, wantsReport)
        {
            Id = id,
            TraceParent = traceParent,
            HasAnyTimestamp = hasAnyTimestamp,
            MaxStaleness = staleness,
        };
    }

    /// <summary>Begins a request frame with these options as its custom payload, or without a payload if none is set.</summary>
    public void BeginFrame(FrameWriter frame, FrameFlags flags)
    {
        var keys = (WantsReport ? 1 : 0) + (Required > 0 ? 1 : 0) + (Id is null ? 0 : 1) + (TraceParent is null ? 0 : 1)
            + (HasAnyTimestamp ? 1 : 0) + (MaxStaleness is null ? 0 : 1);
        frame.BeginFrame(keys > 0 ? flags | FrameFlags.CustomPayload : flags);
        if (keys > 0)
        {
            frame.WriteShort(keys);
            Write(ReportKey, WantsReport ? [] : null);
            Write(RequiredKey, Required > 0 ? Digits(Required) : null);
            Write(StalenessKey, MaxStaleness is { } staleness ? Digits((int)Math.Min(staleness.TotalMilliseconds, int.MaxValue)) : null);
            Write(AnyTimestampKey, HasAnyTimestamp ? [] : null);
            Write(IdKey, Id?.ToByteArray(bigEndian: true));
            Write("traceparent", TraceParent is null ? null : Encoding.ASCII.GetBytes(TraceParent));
        }

        static byte[] Digits(int number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

        void Write(string key, byte[]? value)
        {
            if (value is not null)
            {
                frame.WriteString(key);
                frame.WriteBytes(value);
            }
        }
    }

    private static int ReadRequired(ReadOnlySpan<byte> value)
    {
        int required;
        if (value.Length == 4 && value[0] == 0)
        {
            required = System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(value);
        }
        else if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out required))
        {
            throw ClientErrorException.Invalid($"The payload's {RequiredKey} is neither four bytes nor digits");
        }

        return required is >= 1 and <= Limits.ReplicationFactorMax
            ? required
            : throw ClientErrorException.Invalid($"The payload's {RequiredKey} is {required}; it may be from 1 to {Limits.ReplicationFactorMax}");
    }
}
