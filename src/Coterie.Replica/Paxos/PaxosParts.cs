using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.Mutations;
using Coterie.Replica.Outliers;
using Coterie.Replica.Reads;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Paxos;

public sealed record PaxosParts
{
    /// <summary>The first format level at which all replicas take part in rounds for dropped tables.</summary>
    private static readonly FormatLevel DroppedTablesSince = new(12);

    public required NodeId Self { get; init; }

    public required IStorageEngine Engine { get; init; }

    public required IStorageWriter Writer { get; init; }

    public required ReadHandler Reads { get; init; }

    public required ClockStamps Stamps { get; init; }

    public required PendingProposals PendingProposals { get; init; }

    public required IMessenger Messenger { get; init; }

    public required ILiveness Liveness { get; init; }

    /// <summary>Whether a member is in another data centre than this node.</summary>
    public required Func<NodeId, bool> IsFar { get; init; }

    public required LiveTables Tables { get; init; }

    public required HorizonIndex Horizons { get; init; }

    public required RangeStates Ranges { get; init; }

    public required PaxosAmnesia Memory { get; init; }

    public required TimeProvider Time { get; init; }

    public required ReplicaCounters Counters { get; init; }

    /// <summary>Tracks hot and large partitions. Null if outliers are not tracked.</summary>
    public PartitionOutliers? Outliers { get; init; }

    public required ILogger<PaxosHandler> Logger { get; init; }

    /// <summary>Whether the table's pending proposals are finished in the background, and its state is handed over and recovered.</summary>
    internal bool MaintainsStateOf(StorageId table) => Engine.Format >= DroppedTablesSince ? Tables.Keeps(table) : Tables.Contains(table);
}
