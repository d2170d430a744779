namespace Coterie.Replica.Stores;

/// <summary>This node's store is an earlier copy, and the other replicas can refill an empty one. The store must be set aside.</summary>
/// <param name="witness">The member that remembers a later state of the store.</param>
public sealed class OldStoreException(string witness)
    : Exception($"This node's disk is an earlier copy: {witness} has seen a later state of it. It restarts with an empty store.");
