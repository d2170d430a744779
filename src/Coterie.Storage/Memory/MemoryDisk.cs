using Coterie.Model.Formats;
using Coterie.Model.Threading;

namespace Coterie.Storage.Memory;

/// <summary>
/// A simulated node's disk: the synced state, plus batches that are written but not yet synced. A crash loses a suffix of the unsynced
/// batches, even ones already visible to readers. A restarted node opens a new engine on the same disk.
/// </summary>
/// <remarks>The properties inject the faults in the engine's contract. They can be set at any time, and apply until reset.</remarks>
public sealed class MemoryDisk
{
    private readonly TrackedLock _lock = new();

    // Oldest first. Invariant: a batch leaves the list only together with all older ones, by being synced or lost in a crash.
    private readonly List<UnsyncedBatch> _unsynced = [];
    private volatile State _state = new(new MemoryMap?[StorageAreas.Count]);
    private State _synced = new(new MemoryMap?[StorageAreas.Count]);
    private long _nextBatch;
    private bool _hasSyncFailed;

    // A format level that is written but not yet synced. A crash may leave it or the previous level.
    private FormatLevel _raising;

    /// <summary>If true, commits fail with <see cref="StorageFullException"/> and are not applied.</summary>
    public bool NoSpace { get; set; }

    /// <summary>Makes the next sync fail. The engine then throws <see cref="StorageFailedException"/> until the disk is reopened.</summary>
    public bool FailNextSync { get; set; }

    /// <summary>Selects the keys whose reads throw <see cref="StorageCorruptException"/>.</summary>
    public Func<StorageArea, byte[], bool>? IsDamaged { get; set; }

    /// <summary>Decides if a cachedOnly read returns <see cref="GetResult.NotCached"/>, to exercise the cold path.</summary>
    public Func<bool>? IsCold { get; set; }

    /// <summary>Whether a batch is written but not synced, so that a power cut now can tear it.</summary>
    public bool HasUnsynced
    {
        get
        {
            using (_lock.Enter())
            {
                return _unsynced.Count > 0;
            }
        }
    }

    /// <summary>The durable format level of the disk's contents.</summary>
    internal FormatLevel Format { get; private set; }

    /// <summary>Incremented at each open and crash. An engine from an older generation cannot reach the disk.</summary>
    internal int Generation { get; private set; }

    /// <summary>
    /// Simulates a power loss or <c>kill -9</c>: a random prefix of the unsynced batches survives, and open engines are disconnected.
    /// </summary>
    /// <param name="isMachineDown">If false, only the process dies: all batches handed to the OS survive, unless a sync has failed.</param>
    /// <returns>How many unsynced batches were lost.</returns>
    public int Crash(Random random, bool isMachineDown = true)
    {
        ArgumentNullException.ThrowIfNull(random);
        using (_lock.Enter())
        {
            Generation++;
            var least = isMachineDown || _hasSyncFailed ? 0 : _unsynced.TakeWhile(static batch => batch.After is not null).Count();
            var kept = least + random.Next(_unsynced.Count - least + 1);
            var lost = _unsynced.Count - kept;
            if (kept > 0)
            {
                SyncThrough(_unsynced[kept - 1].Id);
            }

            if (_raising > Format && random.Next(2) == 0)
            {
                Format = _raising;
            }

            _raising = Format;
            _unsynced.Clear();
            _state = _synced;
            FailNextSync = false;
            _hasSyncFailed = false;
            return lost;
        }
    }

    /// <summary>A copy of the disk with only its synced state, as a power loss would leave it.</summary>
    public MemoryDisk Copy()
    {
        using (_lock.Enter())
        {
            return new MemoryDisk { _state = _synced, _synced = _synced, Format = Format, _raising = Format };
        }
    }

    /// <exception cref="StorageTooNewException">The disk's format level is too high. Nothing was changed.</exception>
    internal int Open(FormatLevel newest)
    {
        using (_lock.Enter())
        {
            if (_raising > newest)
            {
                throw new StorageTooNewException("The store on the simulated disk", _raising, newest, _raising.FirstVersion);
            }

            Format = _raising;

            // Opening replays the log, including unsynced batches that an earlier process wrote and no crash has lost.
            if (_unsynced.Count > 0)
            {
                SyncThrough(_unsynced[^1].Id);
            }

            return ++Generation;
        }
    }

    /// <summary>Writes the new format level without syncing it. <see cref="FinishRaise"/> is the fsync.</summary>
    internal void BeginRaise(FormatLevel level)
    {
        using (_lock.Enter())
        {
            _raising = level > _raising ? level : _raising;
        }
    }

    internal void FinishRaise(FormatLevel level)
    {
        using (_lock.Enter())
        {
            Format = level > Format ? level : Format;
        }
    }

    /// <summary>The current version of each area. A commit replaces the array, and never changes it.</summary>
    internal MemoryMap?[] Areas => _state.Areas;

    internal long Bytes => _state.Areas.Sum(MemoryMap.Bytes);

    /// <returns>The batch's id; null if a crash on another thread has ended the engine's generation.</returns>
    internal long? Append(StorageBatch batch, RowMergeFunction merge, int generation)
    {
        using (_lock.Enter())
        {
            if (generation != Generation)
            {
                return null;
            }

            var id = _nextBatch++;
            _unsynced.Add(new UnsyncedBatch(id, batch.Copy(), merge));
            return id;
        }
    }

    /// <summary>Records a failed sync. The OS treats the unsynced data as written, so it may lose it at any time.</summary>
    internal void SyncFailed() => _hasSyncFailed = true;

    /// <summary>Simulates a write to the OS: all batches up to this one become readable.</summary>
    internal void ShowThrough(long id)
    {
        using (_lock.Enter())
        {
            foreach (var batch in _unsynced.TakeWhile(batch => batch.Id <= id).Where(static batch => batch.After is null))
            {
                batch.After = _state = _state.Apply(batch);
            }
        }
    }

    /// <summary>Simulates an fsync: all batches up to this one join the synced state.</summary>
    internal void SyncThrough(long id)
    {
        using (_lock.Enter())
        {
            ShowThrough(id);
            var count = _unsynced.TakeWhile(batch => batch.Id <= id).Count();
            _synced = count > 0 ? _unsynced[count - 1].After! : _synced;
            _unsynced.RemoveRange(0, count);
        }
    }

    private sealed record UnsyncedBatch(long Id, StorageBatch Batch, RowMergeFunction Merge)
    {
        /// <summary>The state after this batch; null if the batch is not readable yet.</summary>
        public State? After { get; set; }
    }

    /// <summary>All areas as of one batch. Replaced whole, so that a reader sees all of a batch or nothing.</summary>
    private sealed record State(MemoryMap?[] Areas)
    {
        public State Apply(UnsyncedBatch unsynced)
        {
            var areas = (MemoryMap?[])Areas.Clone();
            foreach (var item in unsynced.Batch)
            {
                ref var map = ref areas[(int)item.Area];
                map = Apply(map, item, unsynced.Merge);
            }

            return new State(areas);
        }

        private static MemoryMap? Apply(MemoryMap? map, in StorageBatch.Item item, RowMergeFunction merge)
        {
            switch (item.Operation)
            {
                case BatchOperation.Put:
                    return MemoryMap.Set(map, item.Key.ToArray(), item.Value.ToArray());
                case BatchOperation.Merge or BatchOperation.MergeSettled:
                    Check.That(item.Area == StorageArea.Data);
                    return MemoryMap.Set(map, item.Key.ToArray(), Merged(MemoryMap.Find(map, item.Key), item.Value, merge));
                case BatchOperation.Delete:
                    return MemoryMap.Remove(map, item.Key);
                case BatchOperation.DeleteRange:
                    return MemoryMap.RemoveRange(map, item.Key, item.Value);
                default:
                    throw new BrokenInvariantException($"unknown batch operation {item.Operation}");
            }
        }

        private static byte[] Merged(byte[]? existing, ReadOnlySpan<byte> operand, RowMergeFunction merge)
        {
            if (existing is null)
            {
                return operand.ToArray();
            }

            var joined = new System.Buffers.ArrayBufferWriter<byte>(existing.Length + operand.Length);
            merge(existing, operand, joined);
            return joined.WrittenSpan.ToArray();
        }
    }
}
