namespace Coterie.Replica.Tables;

/// <summary>What this node holds of a range, in either kind of keyspace. Only a complete copy is read, backed up or relied on.</summary>
public enum RangeState : byte
{
    /// <summary>The node is no replica of the range, or nothing has shown yet that it has the rows.</summary>
    Absent = 0,

    /// <summary>The node is becoming a replica, and is still receiving the rows.</summary>
    Filling,

    /// <summary>The node is a replica that lacks writes, and is getting them from the others.</summary>
    Recovering,

    /// <summary>The node lacks the rows, and has found that no other replica has them either.</summary>
    Lost,

    Complete,
}
