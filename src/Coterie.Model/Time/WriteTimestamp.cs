namespace Coterie.Model.Time;

/// <summary>The timestamp that orders writes to a cell: Unix microseconds, from the client or the coordinator's hybrid clock.</summary>
public readonly record struct WriteTimestamp(long Microseconds) : IComparable<WriteTimestamp>
{
    private const int Spread = 1000;

    /// <summary>Older than any write. Never stored.</summary>
    public static WriteTimestamp None => new(long.MinValue);

    /// <summary>
    /// The placeholder timestamp of a leaderless conditional write until Paxos assigns one. It is later than any clock, so appended list
    /// elements sort last meanwhile. Never stored.
    /// </summary>
    public static WriteTimestamp Unstamped => new(1L << 62);

    /// <summary>Returns a timestamp up to 1 ms later than <paramref name="newer"/>. The offset depends on this timestamp, so that two writes moved above the
    /// same timestamp are unlikely to tie, which would mix their cells in one row.</summary>
    /// <exception cref="LastTimestampException">The newer timestamp is already the maximum.</exception>
    public WriteTimestamp MovedAbove(WriteTimestamp newer) => newer.Next().Plus(Math.Abs(Microseconds % Spread));

    /// <exception cref="LastTimestampException">This timestamp is already the maximum.</exception>
    public WriteTimestamp Next() => Microseconds < long.MaxValue ? new(Microseconds + 1) : throw new LastTimestampException();

    /// <summary>Adds microseconds, saturating at the maximum timestamp.</summary>
    public WriteTimestamp Plus(long microseconds) => new(Microseconds > long.MaxValue - microseconds ? long.MaxValue : Microseconds + microseconds);

    public int CompareTo(WriteTimestamp other) => Microseconds.CompareTo(other.Microseconds);

    public override string ToString() => Microseconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
