using Coterie.Replica.Deletes;
using Coterie.Replica.Outliers;

namespace Coterie.Replica;

/// <summary>The state that a replica consults and updates for every read and every mutation.</summary>
public sealed record ReplicaContext(LiveTables Tables, HorizonIndex Horizons, PartitionOutliers Outliers, ReplicaCounters Counters, TimeProvider Time);
