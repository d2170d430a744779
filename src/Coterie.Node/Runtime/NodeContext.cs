using Coterie.Cluster.Clocks;
using Coterie.Model.Rows;
using Coterie.Replica.Damage;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Replica.Reads;
using Coterie.Replica.Stores;
using Coterie.Storage;
using Coterie.Storage.Cache;
using Coterie.Storage.Delays;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Node.Runtime;

/// <summary>The services that all of a node's components share: its dependencies, storage writer, counters and failure callback.</summary>
internal sealed class NodeContext
{
    /// <param name="fail">Stops the node. Called after a broken invariant or a store failure.</param>
    public NodeContext(NodeParts parts, NodeCounters counters, Action<Exception> fail)
    {
        Parts = parts;
        Counters = counters;
        Fail = fail;
        Log = CreateLogger<CoterieNode>();
#pragma warning disable RS0030 // The one use of the machine's clock.
        Time = new ClusterClock(parts.Time, Options.FailureDetection.ClockTolerance, Options.Transport.ClockSkewMax);
#pragma warning restore RS0030
        Disk = new DiskDelays(parts.Engine, Time);
        Readable = new ReadableRows(parts.Engine, () => IsDamaged);
        Leaves = new MerkleLeaves(Readable, Time, parts.Options.Leaves, CreateLogger<MerkleLeaves>());
        Rows = new RowCache(parts.Engine, RowMerge.Merge, parts.Options.RowCacheBytes);
        Writer = new StorageWriter(parts.Engine, parts.Options.Writer, CreateLogger<StorageWriter>(), Leaves, [Rows, Notes])
        {
            EngineFailed = fail,
            Delays = Disk.Commits,
            Pace = new WriterPace(Time),
            LagMax = Options.Timeouts.Write / 2,
        };
        State = new LocalState(parts.Engine, Writer);
        Store = new OwnStore(State, Time);
        Timeline = new OwnTimeline(State);
        Stamps = new ClockStamps(State);
    }

    public NodeParts Parts { get; }

    public NodeOptions Options => Parts.Options;

    public ClusterClock Time { get; }

    public DiskDelays Disk { get; }

    public IStorageEngine Engine => Parts.Engine;

    /// <summary>The store without its unreadable rows, for anti-entropy.</summary>
    public ReadableRows Readable { get; }

    public bool IsDamaged => Parts.Damage() is not null;

    public NodeCounters Counters { get; }

    public Action<Exception> Fail { get; }

    /// <summary>The logger for node-level events.</summary>
    public ILogger Log { get; }

    public MerkleLeaves Leaves { get; }

    /// <summary>The cache of recently read rows. The storage writer notifies it of every write.</summary>
    public RowCache Rows { get; }

    /// <summary>The cache of partitions' range tombstones and dead rows. The storage writer notifies it of every write.</summary>
    public TombstoneCache Notes { get; } = new();

    public StorageWriter Writer { get; }

    public LocalState State { get; }

    public OwnStore Store { get; }

    public OwnTimeline Timeline { get; }

    public ClockStamps Stamps { get; }

    public TimeSpan ClockSkewMax => Options.Transport.ClockSkewMax ?? TimeSpan.Zero;

    public ILogger<T> CreateLogger<T>() => Parts.Logging.CreateLogger<T>();

    /// <summary>Starts a background loop. An exception is logged and restarts the loop, but a broken invariant stops the node.</summary>
    public void Start(BackgroundLoop loop) => loop.Start(Time, error =>
    {
        if (error is BrokenInvariantException)
        {
            Fail(error);
        }
        else
        {
            Log.LoopFailed(loop.GetType().Name, error);
        }
    });

    /// <summary>Creates a separate random generator for one component, so that its draws do not affect the others.</summary>
    public Random NextRandom() => new(Parts.Random.Next());
}
