using System.Diagnostics.CodeAnalysis;
using Coterie.Model.Threading;

namespace Coterie.Storage.Merkle;

/// <summary>
/// Keeps the hashes of Merkle leaves up to date incrementally, without reading whole leaves. The writer loop logs the written keys. One
/// background reader takes the log, reads each key in the snapshots from before and after the writes, and adds the difference of the hashes
/// to the leaf. See docs/decisions/0004-trees.md.
/// </summary>
/// <remarks>
/// Invariant: for a key that is in a log and not applied yet, a tracked leaf's hash includes the row as it is in
/// <see cref="WrittenKeys.Before"/> of the oldest such log. For all other keys, it includes the current row. A leaf becomes
/// <see cref="LeafState.Unknown"/> when a change cannot be logged. Public methods take the leaves' lock; internal ones are called under it.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "Only a started tracker has a log, and Stop disposes it.")]
public sealed class LeafTracker
{
    /// <summary>The number of bytes read that count as one extra write in a leaf's heat, because large rows cost more to track.</summary>
    private const int BytesPerWrite = 64 * 1024;

    private readonly IStorageEngine _engine;
    private readonly TrackedLock _lock;
    private readonly SortedDictionary<uint, LeafIndex> _tables;
    private readonly RehashQueue _unknown;
    private readonly int _bytesMax;
    private readonly Queue<Leaf> _unsaved = [];
    private WrittenKeys? _log;
    private TaskCompletionSource<WrittenKeys?>? _taking;
    private long _batch;
    private long _applied;

    /// <summary>The size of the log before the current batch; null between batches.</summary>
    private int? _bytesBefore;

    internal LeafTracker(
        IStorageEngine engine, TrackedLock owner, SortedDictionary<uint, LeafIndex> tables, RehashQueue unknown, int bytesMax) =>
        (_engine, _lock, _tables, _unknown, _bytesMax) = (engine, owner, tables, unknown, bytesMax);

    /// <summary>Starts logging. <see cref="Stop"/> must follow, because a log's snapshot keeps the engine open.</summary>
    public void Start()
    {
        using (_lock.Enter())
        {
            _log ??= new WrittenKeys();
        }
    }

    /// <summary>Stops logging. The hashes of tracked leaves become unknown.</summary>
    public void Stop()
    {
        using (_lock.Enter())
        {
            _log?.Dispose();
            _taking?.SetCanceled();
            (_log, _taking) = (null, null);
            foreach (var leaf in _unsaved.Where(static leaf => leaf.State == LeafState.Tracked))
            {
                _unknown.Add(leaf);
            }
        }
    }

    /// <summary>Closes the log between two batches, and starts the next. The previous log must have been applied.</summary>
    /// <param name="rehashed">Leaves that the caller will read whole from <see cref="WrittenKeys.After"/>.</param>
    /// <returns>The log, which the caller disposes; null if there is nothing to read.</returns>
    /// <exception cref="OperationCanceledException">Tracking has stopped.</exception>
    public Task<WrittenKeys?> TakeAsync(IReadOnlyList<LeafView> rehashed)
    {
        using (_lock.Enter())
        {
            if ((_log ?? throw new OperationCanceledException()).IsUnused && rehashed.Count == 0)
            {
                return Task.FromResult<WrittenKeys?>(null);
            }

            foreach (var leaf in rehashed.Where(IsStillUnknown).Select(static view => view.Leaf))
            {
                leaf.SetState(LeafState.Rehashing);
                leaf.Heat = leaf.Heat.Cooled(_unknown.Period);
            }

            if (_bytesBefore is null)
            {
                return Task.FromResult<WrittenKeys?>(CloseLog());
            }

            _taking = new TaskCompletionSource<WrittenKeys?>(TaskCreationOptions.RunContinuationsAsynchronously);
            return _taking.Task;
        }
    }

    /// <summary>The leaf of a logged key; null if it is no longer tracked.</summary>
    public Leaf? LeafOf(ReadOnlySpan<byte> key)
    {
        using (_lock.Enter())
        {
            return _tables.GetValueOrDefault(MerkleLeaves.TableOf(key))?.Find(key) is { State: LeafState.Tracked } leaf ? leaf : null;
        }
    }

    /// <summary>
    /// Adds the difference for one logged key to its leaf. A leaf that becomes empty is queued for a rehash, which removes it.
    /// </summary>
    /// <param name="bytes">The size of the rows that were read.</param>
    public void Apply(Leaf leaf, in LeafSum difference, int bytes)
    {
        using (_lock.Enter())
        {
            leaf.Add(difference);
            leaf.Heat = leaf.Heat.With(bytes / BytesPerWrite, leaf.Count, _unknown.Period);
            if (leaf.Count <= 0 || leaf.Heat.IsHot)
            {
                _unknown.Add(leaf);
            }
        }
    }

    /// <summary>Queues a leaf to be read whole if it is still in this state.</summary>
    public void Abandon(Leaf leaf, LeafState state)
    {
        using (_lock.Enter())
        {
            if (leaf.State == state && leaf.IsInIndex)
            {
                _unknown.Add(leaf);
            }
        }
    }

    /// <summary>Records that all keys of the log have been applied.</summary>
    public void Applied(WrittenKeys log)
    {
        using (_lock.Enter())
        {
            _applied = log.LastBatch;
        }
    }

    /// <summary>The tracked leaves that have no logged keys left, so that their hashes can be saved.</summary>
    public List<Leaf> Unsaved()
    {
        var leaves = new List<Leaf>();
        using (_lock.Enter())
        {
            for (var left = _unsaved.Count; left > 0; left--)
            {
                if (_unsaved.Dequeue() is var leaf && leaf is not { State: LeafState.Tracked, IsInIndex: true })
                {
                    leaf.IsQueuedToSave = false;
                    continue;
                }

                _unsaved.Enqueue(leaf);
                if (CanSave(leaf))
                {
                    leaves.Add(leaf);
                }
            }
        }

        return leaves;
    }

    internal bool CanSave(Leaf leaf) => leaf.State == LeafState.Tracked && leaf.LastBatch <= _applied;

    internal void BeginBatch(long batch) => (_batch, _bytesBefore) = (batch, _log?.Bytes ?? 0);

    /// <summary>
    /// Logs a written key, before its leaf is marked as dirty. Returns false if the leaf's hash cannot be updated from the log.
    /// </summary>
    internal bool TryLog(Leaf leaf, ReadOnlySpan<byte> key)
    {
        leaf.Heat = leaf.Heat.With(1, leaf.Count, _unknown.Period);
        if (_log is null || leaf.State == LeafState.Unknown || leaf.Heat.IsHot || _log.Bytes >= _bytesMax)
        {
            return false;
        }

        if (leaf.IsClean)
        {
            // Do not track a clean leaf that has changed since the log's first snapshot, or is changing now. A sweep changes a clean leaf's
            // hash without logging its keys, and a snapshot from before the sweep still has the swept rows.
            if (leaf.IsUpdating || leaf.LastBatch >= _log.FirstBatch)
            {
                return false;
            }

            Track(leaf);
        }

        _log.Add(key, _engine, _batch);
        return true;
    }

    internal void Track(Leaf leaf)
    {
        leaf.SetState(LeafState.Tracked);
        if (!leaf.IsQueuedToSave)
        {
            leaf.IsQueuedToSave = true;
            _unsaved.Enqueue(leaf);
        }
    }

    internal void EndBatch(bool durable)
    {
        if (!durable)
        {
            _log?.Truncate(_bytesBefore!.Value);
        }

        _taking?.SetResult(CloseLog());
        (_bytesBefore, _taking) = (null, null);
    }

    private static bool IsStillUnknown(LeafView view) => view is { State: LeafState.Unknown, Leaf.State: LeafState.Unknown };

    private WrittenKeys CloseLog()
    {
        var log = _log!;
        log.Close(_engine, _batch);
        _log = new WrittenKeys();
        return log;
    }
}
