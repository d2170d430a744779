namespace Coterie.Model.Time;

/// <summary>What orders two writes of a cell: microseconds since the Unix epoch, from the client or from the coordinator's hybrid clock.</summary>
public readonly record struct WriteTimestamp(long Microseconds) : IComparable<WriteTimestamp>
{
    private const int Spread = 1000;

    /// <summary>Older than any write. Never stored.</summary>
    public static WriteTimestamp None => new(long.MinValue);

    /// <summary>
    /// Of what a conditional write of a leaderless keyspace writes, until its replicas agree on when it is written. Later than any clock, so that what it adds to a list stands at the end meanwhile.
    /// Never stored.
    /// </summary>
    public static WriteTimestamp Unstamped => new(1L << 62);

    /// <summary>Where this stamp goes when it has to beat a greater one: up to a millisecond above it, so that two writes that the same one has overtaken still differ, and their rows do not mix.</summary>
    /// <exception cref="LastTimestampException">The greater one is the largest.</exception>
    public WriteTimestamp MovedAbove(WriteTimestamp newer) => newer.Next().Plus(Math.Abs(Microseconds % Spread));

    /// <exception cref="LastTimestampException">This is the largest.</exception>
    public WriteTimestamp Next() => Microseconds < long.MaxValue ? new(Microseconds + 1) : throw new LastTimestampException();

    /// <summary>This one plus so many microseconds, or the largest if that would overflow.</summary>
    public WriteTimestamp Plus(long microseconds) => new(Microseconds > long.MaxValue - microseconds ? long.MaxValue : Microseconds + microseconds);

    public int CompareTo(WriteTimestamp other) => Microseconds.CompareTo(other.Microseconds);

    public override string ToString() => Microseconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
