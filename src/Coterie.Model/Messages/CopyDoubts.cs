namespace Coterie.Model.Messages;

/// <summary>What a replica's copy of a range may lack, as it tells its peer at the start of an exchange.</summary>
[Flags]
public enum CopyDoubts : byte
{
    None = 0,

    /// <summary>The replica began without rows, and no surviving copy has reached it yet.</summary>
    NoSurvivor = 1,

    /// <summary>The replica has lost its store, and has not yet found out whether that has cost any writes.</summary>
    Emptied = 2,

    /// <summary>Some rows cannot be read, and are left out of the exchange.</summary>
    Damaged = 4,

    /// <summary>The node's lost store may still be put back, so the exchange must not let any deletion be swept.</summary>
    StandIn = 8,

    All = NoSurvivor | Emptied | Damaged | StandIn,
}
