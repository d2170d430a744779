namespace Coterie.Replica.Stores;

/// <summary>The kinds of reason why a store is held out of service. Each leaves the operator different choices.</summary>
public enum StoreHoldKind
{
    /// <summary>The store is an earlier copy, but it may still be the best copy of some rows.</summary>
    Old,

    /// <summary>The store is an earlier copy, and the other replicas are sound. It may have writes that they lack.</summary>
    OldAndReplaceable,

    /// <summary>The store has missed a recorded rollback.</summary>
    Abandoned,

    /// <summary>The store and a peer's contradict each other, and no record decides.</summary>
    Disputed,
}

/// <summary>Why a store is held out of service.</summary>
/// <param name="Reason">A clause for the operator, in which "it" is the node.</param>
public sealed record StoreHold(StoreHoldKind Kind, string Reason);
