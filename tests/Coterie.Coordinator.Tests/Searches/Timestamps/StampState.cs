namespace Coterie.Coordinator.Tests.Searches.Timestamps;

internal enum WritePhase : byte
{
    NotBegun,

    /// <summary>For a restore, this round raises the ceilings.</summary>
    FirstRound,
    Reading,
    SecondRound,
    Ended,
}

/// <summary>The newest version of the row. The default value stands for none.</summary>
internal readonly record struct StoredRow(long Stamp, bool IsDeleted)
{
    public StoredRow Merge(StoredRow other) => other.Stamp > Stamp || (other.Stamp == Stamp && other.IsDeleted) ? other : this;
}

/// <param name="HasLost">Whether the replica has lost writes, and is not refilled yet.</param>
/// <param name="Exchanged">The peers with which it has finished an exchange that counts for its refill or its move.</param>
internal sealed record StampReplica(StampStore Stamps, StoredRow Row = default, bool HasLost = false, Bits Exchanged = default);

/// <param name="Clock">The coordinator's time, and the timestamp of the first round.</param>
/// <param name="Stamp">The timestamp of the latest round.</param>
/// <param name="Placed">The metadata by which the current round was routed.</param>
internal sealed record StampedWrite(WritePhase Phase, long Clock = 0, long Stamp = 0, RingVersion? Placed = null)
{
    /// <summary>The highest timestamp that was acknowledged before this write began.</summary>
    public long MustExceed { get; init; }

    /// <summary>The replicas that have answered in the current round.</summary>
    public Bits Replies { get; init; }

    /// <summary>The highest timestamp that they answered in the first round; 0 if none did.</summary>
    public long Bound { get; init; }

    public StoredRow Read { get; init; }
}

/// <summary>An exchange whose rows are copied, and whose ceilings are being shared.</summary>
/// <param name="Asked">How many of the three requests for ceilings have been answered.</param>
internal sealed record CeilingShare(int Driver, int Peer, int Asked = 0, long Ceiling = 0);

/// <summary>The start of a node whose store is lost or old.</summary>
/// <param name="Awaited">The peers whose ceilings it has yet to hear.</param>
internal sealed record CeilingFetch(int Node, Bits Awaited, long Highest = 0);

internal sealed record StampState(RingVersion Ring, Slots<StampReplica> Replicas, Slots<StampedWrite> Writes)
{
    /// <summary>The highest timestamp with which a write was acknowledged; 0 if none was.</summary>
    public long Acknowledged { get; init; }

    public CeilingShare? Share { get; init; }

    public CeilingFetch? Fetch { get; init; }

    /// <summary>The restarts that are left.</summary>
    public int Restarts { get; init; }

    /// <summary>The losses that are left.</summary>
    public int Losses { get; init; }

    public StampState With(int node, StampReplica replica) => this with { Replicas = Replicas.With(node, replica) };

    public StampState With(int node, StampStore stamps) => With(node, Replicas[node] with { Stamps = stamps });

    public StampState With(int index, StampedWrite write) => this with { Writes = Writes.With(index, write) };
}
