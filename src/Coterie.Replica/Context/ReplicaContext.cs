using Coterie.Replica.Deletes;
using Coterie.Replica.Outliers;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Context;

/// <summary>The state that a replica consults and updates for every read and every mutation.</summary>
public sealed record ReplicaContext(LiveTables Tables, HorizonIndex Horizons, PartitionOutliers Outliers, ReplicaCounters Counters, TimeProvider Time);
