using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Coterie.Model.Messages;

namespace Coterie.Simulator.Backups;

/// <summary>Gives the nodes of a simulated cluster a bucket, and disks for checkpoints.</summary>
public sealed record SimulatedBackups(SimulatedBucket Bucket)
{
    /// <summary>
    /// The longest random delay before a checkpoint, by the node's number. It makes the nodes copy their parts at different times.
    /// </summary>
    public Func<int, TimeSpan> CheckpointDelayMax { get; init; } = static _ => TimeSpan.FromSeconds(1);

    /// <summary>A fixed delay before each checkpoint, by the node's number. It is added to the random delay.</summary>
    public Func<int, TimeSpan> CheckpointDelayMin { get; init; } = static _ => TimeSpan.Zero;

    /// <summary>How long a checkpoint takes after it has captured the rows, by the node's number.</summary>
    public Func<int, TimeSpan> CheckpointDuration { get; init; } = static _ => TimeSpan.FromSeconds(0.5);

    /// <summary>Called with each request to a node for a step of a backup or a restore.</summary>
    public Action<NodeQuestion>? Asked { get; init; }

    /// <summary>Wraps the replica that each node backs up, to plant a mistake.</summary>
    internal Func<IBackedUpReplica, IBackedUpReplica> Replica { get; init; } = static own => own;

    /// <summary>Wraps each node's access to the bucket, to plant a mistake.</summary>
    internal Func<IObjectStore, IObjectStore> Store { get; init; } = static own => own;
}
