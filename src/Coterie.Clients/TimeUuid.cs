using System.Security.Cryptography;
using Coterie.Clients.Nodes;
using Coterie.Model.Types;

namespace Coterie.Clients;

/// <summary>
/// Creates values for <c>timeuuid</c> columns, which sort by time. Unlike with CQL's <c>now()</c>, a repeated statement writes the same
/// value.
/// </summary>
public static class TimeUuid
{
    private static readonly DateTimeOffset Earliest = new(1582, 10, 15, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Latest = new(5236, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly RisingNumber Ticks = new();

    /// <summary>Returns a new id for the current time. In CQL, it sorts after all that this method has returned in this process.</summary>
    public static Guid New() => New(new DateTimeOffset(Ticks.Next(DateTime.UtcNow.Ticks), TimeSpan.Zero));

    /// <summary>Returns a new id for a time from 1583 to 5235. Ids for the same time sort in random order.</summary>
    public static Guid New(DateTimeOffset time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, Earliest);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, Latest);
        Span<byte> id = stackalloc byte[16];
        RandomNumberGenerator.Fill(id[8..]);
        TimeUuids.WriteTime(id, MillisecondsOf(time), time.UtcTicks % TimeSpan.TicksPerMillisecond);

        // A node id that is not a MAC address has the multicast bit set (RFC 9562 §6.10).
        id[10] |= 0x01;
        return new Guid(id, bigEndian: true);
    }

    /// <summary>Returns the least id of this time's millisecond, like CQL's <c>minTimeuuid</c>. Use it only as a bound.</summary>
    public static Guid Min(DateTimeOffset time) => new(TimeUuids.Bound(MillisecondsOf(time), max: false), bigEndian: true);

    /// <summary>Returns the greatest id of this time's millisecond, like CQL's <c>maxTimeuuid</c>. Use it only as a bound.</summary>
    public static Guid Max(DateTimeOffset time) => new(TimeUuids.Bound(MillisecondsOf(time), max: true), bigEndian: true);

    /// <summary>Returns the time in an id, as UTC.</summary>
    /// <exception cref="ArgumentException">The id is not of version 1.</exception>
    public static DateTimeOffset TimeOf(Guid id) => id.Version == 1
        ? Earliest.AddTicks(TimeUuids.ReadTime(id.ToByteArray(bigEndian: true)))
        : throw new ArgumentException("A timeuuid must be a UUID of version 1", nameof(id));

    private static long MillisecondsOf(DateTimeOffset time) =>
        Math.Clamp(time.ToUnixTimeMilliseconds(), Earliest.ToUnixTimeMilliseconds(), Latest.ToUnixTimeMilliseconds());
}
