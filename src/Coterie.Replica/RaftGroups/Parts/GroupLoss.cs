namespace Coterie.Replica.RaftGroups;

/// <summary>What the loss of a store means for a Raft group. Later values are worse.</summary>
public enum GroupLoss : byte
{
    /// <summary>The member remembers the group's past, or the group had no rows before the loss.</summary>
    None = 0,

    /// <summary>The group's past is forgotten, but it has no tables, or their loss is accepted.</summary>
    GivenUp = 1,

    /// <summary>The group's past is forgotten, with the rows of its tables.</summary>
    Rows = 2,
}
