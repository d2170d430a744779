namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>How the value is deleted.</summary>
public enum DeleteShape
{
    /// <summary>A tombstone in the value's row.</summary>
    Row,

    /// <summary>A partition tombstone, which is a separate entry and is swept separately.</summary>
    Partition,

    /// <summary>An overwrite with a value that expires.</summary>
    Expiry,
}

/// <summary>The events and faults that a search allows. Fewer make it faster, but each rule needs some to show its effect.</summary>
public sealed record Scene(string Name)
{
    public DeleteShape Shape { get; init; }

    /// <summary>All clocks are ahead by the maximum skew, except on the replica that deletes the value and may lose its store.</summary>
    public bool FastClock { get; init; }

    /// <summary>The last replica's clock is stopped, so its age check has no effect.</summary>
    public bool StoppedClock { get; init; }

    /// <summary>How many times a replica may lose its store.</summary>
    public int Losses { get; init; }

    /// <summary>A second value may be written after the delete, with an older timestamp than the delete's.</summary>
    public bool OldTimestamp { get; init; }

    /// <summary>How many read repairs may be created: 0 or 1.</summary>
    public int ReadRepairs { get; init; }

    /// <summary>How many exchanges may be interrupted. The data that they have read may be delivered at any later time.</summary>
    public int Broken { get; init; }

    /// <summary>At hour 0, exchanges are timed by clocks that are far ahead. At hour 1, the floors are reset.</summary>
    public bool Reset { get; init; }

    /// <summary>The value's creation time: 1 if it is written after the reset, and more if a wrong clock dates it at hour 0.</summary>
    public int ValueFormed { get; init; }

    /// <summary>The table sweeps early and has a long grace period. Each exchange may be early or ordinary.</summary>
    public bool Early { get; init; }

    /// <summary>The value is part of a logged batch, which is held until a replica has taken the value.</summary>
    public bool Batch { get; init; }

    /// <summary>The table has a <c>max_ttl</c>, with which the value is written. Each replica may move its horizon by time.</summary>
    public bool Timed { get; init; }

    /// <summary>The value is a decided conditional write, which the first replica has accepted and has yet to apply.</summary>
    public bool Proposal { get; init; }

    /// <summary>Writes arrive as hints or logged batches, which are applied at any age once they have expired.</summary>
    public bool Replays { get; init; }

    /// <summary>The hours at which events happen. Hours at which nothing new can happen are omitted.</summary>
    public IReadOnlyList<int> Hours { get; init; } = [0, 1, 5, 6];

    public override string ToString() => Name;
}
