using System.Buffers.Binary;
using Coterie.Model.Deletes;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>The terms of USING TIMESTAMP and USING TTL, with the table's default TTL.</summary>
internal sealed class StampTerms(BoundTerm? timestamp, BoundTerm? timeToLive, TableOptions table, bool isInsert)
{
    /// <summary>20 years, as in Cassandra.</summary>
    public const int TimeToLiveSecondsMax = 20 * 365 * 24 * 60 * 60;

    public bool HasTimestamp => timestamp is not null;

    /// <summary>Whether the statement supplies a timestamp. An unset bound value counts as no USING TIMESTAMP.</summary>
    public bool GivesTimestamp(BoundValues values) =>
        timestamp is not null && !(timestamp is BoundMarker marker && marker.Index < values.Count && values.State(marker.Index) == ValueState.Unset);

    /// <summary>Refuses a constant TTL when the statement is prepared, so that a bulk load does not blame each of its rows.</summary>
    public StampTerms Checked()
    {
        if (timeToLive is ConstantTerm)
        {
            AllowedTimeToLive(new TermContext(new BoundValues()));
        }

        return this;
    }

    public CellStamp Evaluate(scoped in TermContext context, scoped in StampContext stamp)
    {
        var seconds = AllowedTimeToLive(context);
        var given = Timestamp(timestamp, context);
        return new CellStamp(stamp.IsConditional ? stamp.Timestamp : given ?? stamp.Timestamp, stamp.Created, seconds, ExpiresAt(seconds, stamp))
        {
            TombstoneDate = DeletionRules.TombstoneDate(table, stamp.Created, isInsert ? seconds : 0),
            Writer = given is null && !stamp.IsGiven ? stamp.Writer : 0,
            NowSeconds = stamp.NowSeconds ?? (stamp.Created.Milliseconds / 1000),
        };
    }

    /// <summary>Evaluates USING TIMESTAMP. Null if there is no such clause, or its bound value is unset.</summary>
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
                // The minimum value is reserved: it means "no timestamp", and sorts before every write.
                var microseconds = BinaryPrimitives.ReadInt64BigEndian(bytes);
                return microseconds > long.MinValue
                    ? new WriteTimestamp(microseconds)
                    : throw new CqlInvalidException($"Out of bound timestamp {microseconds}");
            default:
                throw new CqlInvalidException("Invalid null value of timestamp");
        }
    }

    /// <summary>Returns the expiry time, or throws if it precedes the write. An expired cell counts as a deletion created at its expiry time, and replicas must
    /// not receive a deletion that is older than their horizon.</summary>
    private static long ExpiresAt(int timeToLiveSeconds, in StampContext stamp)
    {
        var created = stamp.Created.Milliseconds / 1000;
        var expires = (stamp.NowSeconds ?? created) + timeToLiveSeconds;
        return expires >= created || timeToLiveSeconds == 0
            ? expires
            : throw new CqlInvalidException($"By the request's own time, {stamp.NowSeconds}, the value would have expired {created - expires} seconds before it is written");
    }

    private int AllowedTimeToLive(scoped in TermContext context) => TimeToLive(context) is var seconds && table.AllowsTimeToLive(seconds)
        ? seconds
        : throw new CqlInvalidException($"A TTL must be from 1 to the table's max_ttl of {table.MaxTimeToLiveSeconds}, but was {seconds}");

    /// <summary>The TTL in seconds; 0 means no expiry.</summary>
    private int TimeToLive(scoped in TermContext context)
    {
        if (timeToLive is null)
        {
            return table.DefaultTimeToLiveSeconds;
        }

        var state = timeToLive.Evaluate(context, out var bytes);
        if (state != ValueState.Set || bytes.Length != sizeof(int))
        {
            // As in Cassandra, null means no TTL, and unset means the table's default.
            return state == ValueState.Unset ? table.DefaultTimeToLiveSeconds : 0;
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
