namespace Coterie.Simulator.Swarm;

/// <summary>The workloads that a seed chooses from. Each is a kind of table with the levels of its requests.</summary>
public enum Feature : byte
{
    Quorum,
    WritesAtAll,
    WritesAtOne,
    WritesAtAny,
    LocalQuorum,
    EachQuorum,
    ServerTimestamps,
    Serial,
    LocalSerial,
    LoggedBatches,
    UnloggedBatches,
    Counters,
    Carts,
    Collections,
    Rows,
    SweptRows,
    Feed,
    Projection,
    LeaderRegisters,
    LeaderBatches,
    LeaderFeed,
    LeaderItems,
    PaxosItems,
}
