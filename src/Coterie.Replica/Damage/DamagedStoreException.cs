using Coterie.Storage;

namespace Coterie.Replica.Damage;

/// <summary>Signals that the store is damaged, and that the other replicas have its rows, so that it can be set aside.</summary>
public sealed class DamagedStoreException(StorageCorruptException damage)
    : Exception("The other replicas have all rows that can be read from the damaged store. This node restarts without it.", damage);
