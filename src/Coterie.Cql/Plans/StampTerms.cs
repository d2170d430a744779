using System.Buffers.Binary;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>USING TIMESTAMP and USING TTL, as written or bound, with the table's default.</summary>
internal sealed class StampTerms(BoundTerm? timestamp, BoundTerm? timeToLive, int defaultTimeToLiveSeconds)
{
    /// <summary>20 years, as in Cassandra.</summary>
    public const int TimeToLiveSecondsMax = 20 * 365 * 24 * 60 * 60;

    public bool HasTimestamp => timestamp is not null;

    /// <summary>False also where the value bound to USING TIMESTAMP is not set: then it is as if it had not been said.</summary>
    public bool GivesTimestamp(BoundValues values) =>
        timestamp is not null && !(timestamp is BoundMarker marker && marker.Index < values.Count && values.State(marker.Index) == ValueState.Unset);

    public CellStamp Evaluate(scoped in TermContext context, scoped in StampContext stamp)
    {
        var seconds = TimeToLive(context);
        var given = Timestamp(timestamp, context);
        return new CellStamp(stamp.IsConditional ? stamp.Timestamp : given ?? stamp.Timestamp, stamp.Formed, seconds, ExpiresAt(seconds, stamp))
        {
            IsConditional = stamp.IsConditional,
            NowSeconds = stamp.NowSeconds ?? (stamp.Formed.Milliseconds / 1000),
        };
    }

    /// <summary>Null where there is no term, or the value bound to it is not set.</summary>
    public static WriteTimestamp? Timestamp(BoundTerm? term, scoped in TermContext context)
    {
        if (term is null)
        {
            return null;
        }

        switch (term.Evaluate(context, out var bytes))
        {
            case ValueState.Unset:
                return null;
            case ValueState.Set when bytes.Length == sizeof(long):
                // The least stands for "none", and so for what is before any write.
                var microseconds = BinaryPrimitives.ReadInt64BigEndian(bytes);
                return microseconds > long.MinValue
                    ? new WriteTimestamp(microseconds)
                    : throw new CqlInvalidException($"Out of bound timestamp {microseconds}");
            default:
                throw new CqlInvalidException("Invalid null value of timestamp");
        }
    }

    /// <summary>What has expired is a deletion formed at that time, and none may come to replicas that is older than they believe all to be: so it cannot have expired before it is written.</summary>
    private static long ExpiresAt(int timeToLiveSeconds, in StampContext stamp)
    {
        var formed = stamp.Formed.Milliseconds / 1000;
        var expires = (stamp.NowSeconds ?? formed) + timeToLiveSeconds;
        return expires >= formed || timeToLiveSeconds == 0
            ? expires
            : throw new CqlInvalidException($"By the request's own time, {stamp.NowSeconds}, the value would have expired {formed - expires} seconds before it is written");
    }

    /// <summary>0: never expires.</summary>
    private int TimeToLive(scoped in TermContext context)
    {
        if (timeToLive is null)
        {
            return defaultTimeToLiveSeconds;
        }

        var state = timeToLive.Evaluate(context, out var bytes);
        if (state != ValueState.Set || bytes.Length != sizeof(int))
        {
            // As in Cassandra: null says "none", not set says nothing.
            return state == ValueState.Unset ? defaultTimeToLiveSeconds : 0;
        }

        var seconds = BinaryPrimitives.ReadInt32BigEndian(bytes);
        if (seconds < 0)
        {
            throw new CqlInvalidException($"A TTL must be greater or equal to 0, but was {seconds}");
        }

        return seconds <= TimeToLiveSecondsMax
            ? seconds
            : throw new CqlInvalidException($"ttl is too large. requested ({seconds}) maximum ({TimeToLiveSecondsMax})");
    }
}
