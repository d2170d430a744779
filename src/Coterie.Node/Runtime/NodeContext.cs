using Coterie.Model;
using Coterie.Model.Rows;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Replica.Reads;
using Coterie.Storage;
using Coterie.Storage.Cache;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Node.Runtime;

/// <summary>What all parts of one node are wired with: what the node was given, its way to the disk, its counters, and whom to tell when something breaks.</summary>
internal sealed class NodeContext
{
    /// <param name="fail">Stops the node. Called from wherever an invariant broke or the store failed.</param>
    public NodeContext(NodeParts parts, NodeCounters counters, Action<Exception> fail)
    {
        Parts = parts;
        Counters = counters;
        Fail = fail;
        Log = CreateLogger<CoterieNode>();
        Leaves = new TreeLeaves(parts.Engine, parts.Time, parts.Options.Leaves, CreateLogger<TreeLeaves>());
        Rows = new RowCache(parts.Engine, RowMerge.Merge, parts.Options.RowCacheBytes);
        Writer = new StorageWriter(parts.Engine, parts.Options.Writer, CreateLogger<StorageWriter>(), Leaves, [Rows, Notes]) { EngineFailed = fail };
        State = new LocalState(parts.Engine, Writer);
        Stamps = new ClockStamps(State);
    }

    public NodeParts Parts { get; }

    public NodeOptions Options => Parts.Options;

    public TimeProvider Time => Parts.Time;

    public IStorageEngine Engine => Parts.Engine;

    public NodeCounters Counters { get; }

    public Action<Exception> Fail { get; }

    /// <summary>Of the node as a whole.</summary>
    public ILogger Log { get; }

    public TreeLeaves Leaves { get; }

    /// <summary>What was read lately. Told by the writer of all that is written.</summary>
    public RowCache Rows { get; }

    /// <summary>What reads have found out about partitions. Told by the writer, too.</summary>
    public PartitionNotes Notes { get; } = new();

    public StorageWriter Writer { get; }

    public LocalState State { get; }

    public ClockStamps Stamps { get; }

    public TimeSpan ClockSkewMax => Options.Transport.ClockSkewMax ?? TimeSpan.Zero;

    public ILogger<T> CreateLogger<T>() => Parts.Logging.CreateLogger<T>();

    /// <summary>A loop that throws is logged and starts again, unless it has found an invariant broken: that stops the node.</summary>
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

    /// <summary>A source of its own for one part, so that what one part draws changes nothing for another.</summary>
    public Random NextRandom() => new(Parts.Random.Next());
}
