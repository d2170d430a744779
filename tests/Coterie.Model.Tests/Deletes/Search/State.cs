using Coterie.Model.Deletes;
using Coterie.Model.Time;

namespace Coterie.Model.Tests.Deletes.Search;

/// <param name="Floor">The replica's floor, in hours.</param>
/// <param name="Exchanged">Bitmask of the peers with which the replica has finished an exchange since it last lost its store.</param>
/// <param name="Waits">The store was lost this hour, so a coordinator may still be waiting on a write that the replica acknowledged.</param>
/// <param name="IsReset">Whether the replica has applied the reset of floors.</param>
internal sealed record Replica(Data Data, GroupDeletes Group, long Floor, int Exchanged, bool Waits, bool IsReset = false);

/// <summary>Repair data in flight to a replica, with the horizon at which its source read it.</summary>
/// <param name="Target">The receiver. A read repair instead has its first source here, then -1 (any receiver) once it has read both sources.</param>
internal sealed record Carried(Data Data, CreationTime Horizon, int Target, long Incarnation, bool IsAfterReset);

/// <summary>An exchange in progress. The data of each side is null until it has been read.</summary>
/// <param name="Cuts">The cuts when the exchange began. They record each replica's incarnation, which changes when it loses its store.</param>
internal sealed record Session(int Driver, int Peer, CreationTime Begun, CreationTime Horizon, PairCuts Cuts)
{
    /// <summary>True if the driver had not lost its store in the hour in which the exchange began. Only then does the exchange help make it complete.</summary>
    public bool CountsForDriver { get; init; }

    public bool CountsForPeer { get; init; }

    public bool IsAfterReset { get; init; }

    public bool IsEarly { get; init; }

    public Data? ReadOfDriver { get; init; }

    public Data? ReadOfPeer { get; init; }

    public bool ArrivedAtPeer { get; init; }

    public bool ArrivedAtDriver { get; init; }
}

/// <summary>One state of the model. It has value equality, so equal states are visited once.</summary>
internal sealed record State(Replica First, Replica Second, Replica Third)
{
    public int Hour { get; init; }

    /// <summary>The delete's creation time, in hours by its coordinator's clock; -1 before the delete.</summary>
    public int DeleteFormed { get; init; } = -1;

    /// <summary>The creation time of the second value, in hours; -1 if it has not been written.</summary>
    public int LaterFormed { get; init; } = -1;

    /// <summary>Bitmask of the replicas that have acknowledged the delete.</summary>
    public int Acknowledged { get; init; }

    /// <summary>Whether any replica has swept the delete.</summary>
    public bool Swept { get; init; }

    /// <summary>Whether a member holds the value in a logged batch.</summary>
    public bool HoldsBatch { get; init; }

    /// <summary>Whether the first replica holds the value as a pending proposal, which keeps its exchanges from raising cuts.</summary>
    public bool HoldsProposal { get; init; }

    public Session? Session { get; init; }

    public Carried? ReadRepair { get; init; }

    public Carried? Stale { get; init; }

    public int ReadRepairs { get; init; }

    public int Broken { get; init; }

    public int Losses { get; init; }

    public Replica this[int index] => index == 0 ? First : index == 1 ? Second : Third;

    public State With(int index, Replica replica) => index switch
    {
        0 => this with { First = replica },
        1 => this with { Second = replica },
        _ => this with { Third = replica },
    };
}
