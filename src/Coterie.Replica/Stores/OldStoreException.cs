namespace Coterie.Replica.Stores;

/// <summary>
/// Signals that this node's store is an earlier copy and must be set aside, because the other replicas can refill an empty one.
/// </summary>
/// <param name="witness">The member that remembers a later state of the store.</param>
public sealed class OldStoreException(string witness)
    : Exception($"This node's disk is an earlier copy: {witness} has seen a later state of it. It restarts with an empty store.");
