using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Replica.Reads.Tombstones;
using Coterie.Storage;

namespace Coterie.Replica.Reads.Isolation;

/// <summary>A replica's state at one moment, with the cached tombstones that match it. Its reference count starts at one.</summary>
internal sealed class ReadSnapshot
{
    private readonly IEngineSnapshot _store;

    /// <summary>The data key prefix of the only partition whose cached tombstones are kept; empty for a token range.</summary>
    private readonly byte[] _prefix = [];
    private readonly DeadRange[] _deadRanges = [];
    private readonly RangeTree? _ranges;
    private int _references = 1;

    /// <param name="horizon">The command's horizon, which was looked up before this call.</param>
    public ReadSnapshot(IStorageEngine engine, TombstoneCache tombstones, in ReadCommandReader command, CreationTime horizon)
    {
        Horizon = horizon;
        if (!command.IsSingle)
        {
            _store = engine.OpenSnapshot();
            return;
        }

        var prefix = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(command.Table, command.Token, command.PartitionKey, prefix);
        var watch = tombstones.Watch(prefix.WrittenSpan);
        try
        {
            // Cached tombstones match the snapshot if they were valid both before and after it was opened.
            _prefix = watch.Prefix;
            var ranges = tombstones.RangesOf(_prefix);
            _store = engine.OpenSnapshot();
            _ranges = ranges == tombstones.RangesOf(_prefix) ? ranges : null;
            _deadRanges = tombstones.DeadRangesOf(watch);
        }
        finally
        {
            tombstones.End(watch);
        }
    }

    public IStorageReader Store => _store;

    /// <summary>The snapshot includes every deletion that was created before this time.</summary>
    public CreationTime Horizon { get; }

    public RangeTree? RangesOf(ReadOnlySpan<byte> prefix) => prefix.SequenceEqual(_prefix) ? _ranges : null;

    public DeadRange[] DeadRangesOf(ReadOnlySpan<byte> prefix) => prefix.SequenceEqual(_prefix) ? _deadRanges : [];

    public ReadSnapshot Retain()
    {
        Interlocked.Increment(ref _references);
        return this;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            _store.Dispose();
        }
    }
}
