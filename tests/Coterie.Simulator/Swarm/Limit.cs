namespace Coterie.Simulator.Swarm;

/// <summary>The limits that a seed can shrink, so that a small run reaches a second page or a full queue.</summary>
public enum Limit : byte
{
    ReadPage,
    SweepPass,
    SweepStep,
    IndexStep,
    RepairSummary,
    CopiedPage,
    HintChunk,
    WriterBatch,
    WriterQueue,
    RaftMessage,
    RaftWindow,
    RaftLog,
    MetadataLog,
    RowCache,
    FeedOutbox,
    LaterWrites,
    RecentKeys,
    CoordinatorWindow,
    BackgroundRepairs,
}
