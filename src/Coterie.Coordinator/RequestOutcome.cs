namespace Coterie.Coordinator;

/// <summary>How a coordinated request ended. An expected outcome is a value, not an exception.</summary>
public enum RequestResult : byte
{
    Success = 0,

    /// <summary>Too few replicas were alive, or they had no leader. Nothing was applied, or will be.</summary>
    Unavailable,

    /// <summary>Too few replicas replied in time. A write may still have been applied, and is not rolled back.</summary>
    Timeout,

    /// <summary>So many replicas failed that the required number cannot be reached.</summary>
    Failure,

    /// <summary>This node was overloaded, or so many replicas were that the required number cannot be reached.</summary>
    Overloaded,

    /// <summary>The range moved to other replicas, and the outcome is unknown. The request is retried; clients never see this.</summary>
    Moved,
}

/// <summary>The result of a request as it is reported to the client, with counts instead of a consistency level.</summary>
/// <param name="Required">How many replicas had to answer.</param>
/// <param name="Answered">How many replicas answered, or for <see cref="RequestResult.Unavailable"/>, how many were alive.</param>
/// <param name="Failed">How many answered with a failure.</param>
/// <param name="DataPresent">For reads: whether the replica asked for data answered.</param>
public readonly record struct RequestOutcome(RequestResult Result, int Required, int Answered, int Failed, bool DataPresent)
{
    /// <summary>These share the field of <see cref="Failed"/>, since one of their own would make the struct half as large again.</summary>
    private const int FloorAheadBit = 0x8000, RangeLostBit = 0x4000, Bits = FloorAheadBit | RangeLostBit;

    // Stored as ushort to keep the struct small: each request copies it several times and holds it while waiting.
    private readonly ushort _required = Count(Required);
    private readonly ushort _answered = Count(Answered);
    private readonly ushort _failed = Count(Failed);

    public int Required
    {
        get => _required;
        init => _required = Count(value);
    }

    public int Answered
    {
        get => _answered;
        init => _answered = Count(value);
    }

    public int Failed
    {
        get => _failed & ~Bits;
        init => _failed = (ushort)(Count(value) | (_failed & Bits));
    }

    /// <summary>The refusal of an increment whose row has no room for its id. No replica was written to, so none was required.</summary>
    public static RequestOutcome NoRoomForId => new(RequestResult.Overloaded, 0, 0, 0, DataPresent: false);

    public bool IsSuccess => Result == RequestResult.Success;

    /// <summary>Whether enough members of a Raft group were alive, but the request found no leader among them.</summary>
    public bool LacksLeader => Result == RequestResult.Unavailable && Required > 0 && Answered >= Required;

    /// <summary>Whether a replica refused the write because its floor is in the future.</summary>
    public bool IsFloorAhead
    {
        get => (_failed & FloorAheadBit) != 0;
        init => _failed = (ushort)((_failed & ~FloorAheadBit) | (value ? FloorAheadBit : 0));
    }

    /// <summary>Whether the request failed because all copies of a range that it needs were lost.</summary>
    public bool IsRangeLost
    {
        get => (_failed & RangeLostBit) != 0;
        init => _failed = (ushort)((_failed & ~RangeLostBit) | (value ? RangeLostBit : 0));
    }

    /// <summary>The replicas whose failures made the request fail; null for other results, or if they are unknown.</summary>
    public IReadOnlyList<NodeId>? FailedReplicas { get; init; }

    /// <summary>Clamps a count to 16 bits. No cluster has that many nodes, whatever a keyspace's replication factor.</summary>
    private static ushort Count(int replicas) => (ushort)Math.Min(replicas, ushort.MaxValue);
}
