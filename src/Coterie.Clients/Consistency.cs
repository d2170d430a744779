namespace Coterie.Clients;

/// <summary>How many replicas must answer a request, and where.</summary>
public enum Consistency
{
    /// <summary>A write succeeds once any node has stored it, if only as a hint.</summary>
    Any = 0,

    /// <summary>One replica.</summary>
    One = 1,

    /// <summary>Two replicas.</summary>
    Two = 2,

    /// <summary>Three replicas.</summary>
    Three = 3,

    /// <summary>A majority of all replicas.</summary>
    Quorum = 4,

    /// <summary>All replicas.</summary>
    All = 5,

    /// <summary>A majority of the replicas in the local data centre. A read at this level sees every write that was acknowledged there at this level.</summary>
    LocalQuorum = 6,

    /// <summary>A majority of the replicas in each data centre.</summary>
    EachQuorum = 7,

    /// <summary>Paxos among all replicas: for conditional writes, and for reads that must see their outcome.</summary>
    Serial = 8,

    /// <summary>Paxos among the replicas in the local data centre.</summary>
    LocalSerial = 9,

    /// <summary>The default of other drivers. Coterie serves it as <see cref="LocalQuorum"/>, but one of two copies suffices.</summary>
    LocalOne = 10,
}
