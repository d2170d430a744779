using System.Buffers.Binary;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Health;
using Coterie.Model.Time;

namespace Coterie.Cluster.Membership;

/// <summary>The body of a heartbeat or its reply. Older versions send and read only its first fields (docs/formats.md).</summary>
/// <param name="Latest">The sender's hybrid clock.</param>
/// <param name="Clocks">Null if the sender's version omits them.</param>
/// <param name="StampCeiling">A bound on all node-assigned timestamps the sender acknowledged; 0 from old versions.</param>
/// <param name="Health">Null if the sender's version omits it.</param>
internal readonly record struct HeartbeatBody(WriteTimestamp Latest, ClockReading? Clocks, WriteTimestamp StampCeiling, HealthReport? Health)
{
    public const int Bytes = 58;

    /// <summary>The size of the oldest format, which has only the first field.</summary>
    public const int LeastBytes = sizeof(long);

    private const int BytesWithoutHealth = 3 * sizeof(long);
    private const int BytesWithoutStore = 42;
    private const byte WasConfirmedFlag = 1;
    private const byte SeesStallsFlag = 2;
    private const byte IsOverloadedFlag = 4;
    private const byte MayRefuseFlag = 8;

    /// <summary>Whether the sender is busy and all its links are late, so that a delay is not the receiver's fault.</summary>
    public bool IsOverloaded { get; init; }

    /// <summary>In a reply: whether the sender's own heartbeats to the receiver stall. A starved process cannot see its delays itself.</summary>
    public bool SeesStalls { get; init; }

    /// <summary>How far the sender's store has come; the default if its version omits that.</summary>
    public StoreProgress Store { get; init; }

    public void Write(Span<byte> destination)
    {
        var (clocks, health) = (Clocks.GetValueOrDefault(), Health.GetValueOrDefault());
        BinaryPrimitives.WriteInt64BigEndian(destination, Latest.Microseconds);
        BinaryPrimitives.WriteInt64BigEndian(destination[8..], clocks.Time);
        BinaryPrimitives.WriteInt64BigEndian(destination[16..], StampCeiling.Microseconds);
        BinaryPrimitives.WriteInt64BigEndian(destination[24..], clocks.WallClock);
        destination[32] = (byte)((clocks.WasConfirmed ? WasConfirmedFlag : 0)
            | (health.MayRefuse ? MayRefuseFlag : 0)
            | (SeesStalls ? SeesStallsFlag : 0)
            | (IsOverloaded ? IsOverloadedFlag : 0));
        destination[33] = (byte)health.Sickness;
        BinaryPrimitives.WriteUInt16BigEndian(destination[34..], ushort.CreateSaturating(health.BadLinks));
        BinaryPrimitives.WriteUInt32BigEndian(destination[36..], uint.CreateSaturating(health.DiskDelay.TotalMilliseconds));
        BinaryPrimitives.WriteUInt16BigEndian(destination[40..], ushort.CreateSaturating(health.TimerDelay.TotalMilliseconds));
        BinaryPrimitives.WriteInt64BigEndian(destination[42..], Store.Start);
        BinaryPrimitives.WriteInt64BigEndian(destination[50..], Store.Count);
    }

    /// <exception cref="MalformedDataException">Shorter than a heartbeat.</exception>
    public static HeartbeatBody Read(ReadOnlySpan<byte> body)
    {
        if (body.Length < LeastBytes)
        {
            throw new MalformedDataException($"A heartbeat of {body.Length} bytes.");
        }

        var latest = new WriteTimestamp(BinaryPrimitives.ReadInt64BigEndian(body));
        if (body.Length < BytesWithoutHealth)
        {
            return new HeartbeatBody(latest, null, default, null);
        }

        var time = BinaryPrimitives.ReadInt64BigEndian(body[8..]);
        var ceiling = new WriteTimestamp(BinaryPrimitives.ReadInt64BigEndian(body[16..]));
        if (body.Length < BytesWithoutStore)
        {
            return new HeartbeatBody(latest, new ClockReading(time, WallClock: time, WasConfirmed: false), ceiling, null);
        }

        var clocks = new ClockReading(time, BinaryPrimitives.ReadInt64BigEndian(body[24..]), (body[32] & WasConfirmedFlag) != 0);
        var diskDelay = TimeSpan.FromMilliseconds(BinaryPrimitives.ReadUInt32BigEndian(body[36..]));
        var timerDelay = TimeSpan.FromMilliseconds(BinaryPrimitives.ReadUInt16BigEndian(body[40..]));
        var health = new HealthReport((Sickness)body[33], diskDelay, BinaryPrimitives.ReadUInt16BigEndian(body[34..]), timerDelay)
        {
            MayRefuse = (body[32] & MayRefuseFlag) != 0,
        };
        return new HeartbeatBody(latest, clocks, ceiling, health)
        {
            SeesStalls = (body[32] & SeesStallsFlag) != 0,
            IsOverloaded = (body[32] & IsOverloadedFlag) != 0,
            Store = body.Length < Bytes
                ? default
                : new StoreProgress(BinaryPrimitives.ReadInt64BigEndian(body[42..]), BinaryPrimitives.ReadInt64BigEndian(body[50..])),
        };
    }
}
