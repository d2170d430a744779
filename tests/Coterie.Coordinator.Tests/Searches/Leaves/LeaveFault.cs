namespace Coterie.Coordinator.Tests.Searches.Leaves;

/// <summary>A fault that can be planted in the search of a leave.</summary>
public enum LeaveFault
{
    None,

    /// <summary>A leaving node does not hand its hints over.</summary>
    HintsStay,

    /// <summary>A leaving node does not hand its batches over.</summary>
    BatchesStay,

    /// <summary>A hint for an outgoing replica is not copied for its successor.</summary>
    NoHintForSuccessor,

    /// <summary>A hint for a future replica acknowledges a write at ANY, and goes only there. Mended in 0.11.0.</summary>
    FutureHintCounts,

    /// <summary>A replayed batch is deleted once any replica has each row, also one that is joining. Mended in 0.11.0.</summary>
    AnyReplicaSettles,

    /// <summary>The end of the move removes the node, as at format level 10. Mended in 0.12.0.</summary>
    RemovedWithItsRanges,

    /// <summary>The handover does not wait for unanswered writes.</summary>
    WritesAreNotAwaited,

    /// <summary>A node stores batches behind its closed gate.</summary>
    ClosedGateTakesBatches,

    /// <summary>A departing node starts with an open gate, although its proposal may still be decided.</summary>
    RestartOpensGate,

    /// <summary>The replay deletes a forwarded hint behind the closed gate.</summary>
    HintIsDeletedBehindGate,

    /// <summary>A replica takes a replay that was routed before its range moved. Mended in 0.13.0.</summary>
    ReplayIsNotPlaced,

    /// <summary>A batch keeps its id when it is handed over. Mended in 0.13.0.</summary>
    BatchKeepsItsId,

    /// <summary>A hint goes only to a joining replica, although the move can be cancelled. Mended in 0.13.0.</summary>
    JoiningTargetSettles,
}
