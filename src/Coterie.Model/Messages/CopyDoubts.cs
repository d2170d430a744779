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

    All = NoSurvivor | Emptied | Damaged,
}
