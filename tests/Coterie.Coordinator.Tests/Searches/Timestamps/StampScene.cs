namespace Coterie.Coordinator.Tests.Searches.Timestamps;

/// <summary>The writes and the events that a search of server timestamps allows.</summary>
internal sealed record StampScene(string Name)
{
    /// <summary>How many writes go to the row. The first deletes it. All but the last may overlap.</summary>
    public int Writes { get; init; } = 2;

    /// <summary>Whether only the worst clocks are tried: an hour ahead for the first write, and right for the others.</summary>
    public bool HasWorstClocks { get; init; }

    /// <summary>The writes, by number, during which nothing else happens. They can still begin in any state.</summary>
    public Bits Alone { get; init; }

    /// <summary>Whether a write's messages may also arrive without a reply: late, twice, or after the write has ended.</summary>
    public bool HasStrays { get; init; }

    /// <summary>Whether another row of the table has inherited a client's timestamp that is years ahead.</summary>
    public bool HasInherited { get; init; }

    /// <summary>Whether the first write is a restore of the row from a backup.</summary>
    public bool Restores { get; init; }

    /// <summary>Whether the row's first replica leaves, so that a fourth node gets the row.</summary>
    public bool Moves { get; init; }

    /// <summary>Whether a write may repeat its round once the ring has changed. Otherwise it only fails if it is refused.</summary>
    public bool Reroutes { get; init; }

    public int Restarts { get; init; }

    /// <summary>How many times a replica may lose its store. The next loss needs the last one to be refilled.</summary>
    public int Losses { get; init; }

    /// <summary>Whether a loss puts the store back to a copy from before the writes, which the operator accepts.</summary>
    public bool LeavesOldDisk { get; init; }
}
