using System.Buffers.Binary;
using System.Collections.Concurrent;
using Coterie.Model.Keys;
using static Coterie.Storage.Rocks.RocksNative;
using static Coterie.Storage.Rocks.RocksNativeOptions;

namespace Coterie.Storage.Rocks;

/// <summary>A key range of one table that a range deletion has removed.</summary>
internal sealed record RemovedRange(nint Family, byte[] Lower, byte[] Upper);

/// <summary>
/// Keeps compactions from using the disk reserve, and starts compactions that free the space of deleted ranges. See
/// docs/decisions/0008-damage-and-space.md.
/// </summary>
internal sealed class RocksCompactions : IAsyncDisposable
{
    /// <summary>Deletions smaller than this are left to ordinary compactions, unless space is short.</summary>
    private const long ReclaimedBytesMin = 4 * 1024 * 1024;

    /// <summary>Added to both the space limit and the compaction buffer in RocksDB's space check. It cancels out for compactions, but puts the limit out of
    /// reach of flushes, because a flush that hit the limit would stop the store.</summary>
    private const long Slack = 1L << 40;

    private const int RangesMax = 65_536;

    /// <summary>How long to wait for more deleted ranges before compacting. Handed-over ranges are deleted one by one, but share files.</summary>
    private static readonly TimeSpan BatchingDelay = TimeSpan.FromSeconds(1);

    private readonly nint _db;
    private readonly nint _files;
    private readonly nint[] _families;
    private readonly SpaceGuard _space;
    private readonly long _reserve;
    private readonly BlockingCollection<RemovedRange> _removed = new(RangesMax);
    private readonly Task _reclaiming;
    private volatile bool _isFreeingTable;
    private bool _areStallsOff;

    /// <param name="files">RocksDB's SST file manager.</param>
    /// <param name="flush">Flushes all memtables, so that the logs are deleted.</param>
    public RocksCompactions(nint db, nint files, nint[] families, SpaceGuard space, long reserve, Action flush)
    {
        (_db, _files, _families, _space, _reserve) = (db, files, families, space, reserve);
        _reclaiming = Task.Factory.StartNew(() => Run(flush), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>False if a compaction would meet known damage, which stops all writes.</summary>
    public bool Reclaims { get; init; } = true;

    /// <summary>Lets a compaction start only if twice the reserve would remain free after its output. Called with each check.</summary>
    public void LimitToSpace(long free)
    {
        var isLimited = _reserve > 0 && free < Slack && !_isFreeingTable;
        rocksdb_sst_file_manager_set_compaction_buffer_size(_files, (ulong)(isLimited ? Slack + (2 * _reserve) : 0));
        rocksdb_sst_file_manager_set_max_allowed_space_usage(_files, isLimited ? rocksdb_sst_file_manager_get_total_size(_files) + (ulong)(free + Slack) : 0);

        // Turns write stalls off while space is short: level-0 files pile up as compactions wait, and a stall would block the deletions that free space.
        if (_areStallsOff ? free > 16 * _reserve : free < 8 * _reserve)
        {
            _areStallsOff = !_areStallsOff;
            Array.ForEach(Array.FindAll(_families, static family => family != 0), family => SetLevel0FilesMax(family, _areStallsOff ? 1_000_000 : RocksSettings.Level0FilesMax));
        }
    }

    /// <param name="ranges">Ranges whose deletion has been committed.</param>
    public void Reclaim(List<RemovedRange> ranges) => ranges.ForEach(range => _removed.TryAdd(range));

    /// <summary>Aborts a manual compaction in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        _removed.CompleteAdding();
        rocksdb_disable_manual_compaction(_db);
        await _reclaiming;
        _removed.Dispose();
    }

    private void Run(Action flush)
    {
        while (_removed.TryTake(out var first, Timeout.Infinite))
        {
            List<RemovedRange> ranges = [first];
            while (ranges.Count < RangesMax && _removed.TryTake(out var next, BatchingDelay))
            {
                ranges.Add(next);
            }

            foreach (var table in ranges.GroupBy(static range => (range.Family, range.Lower.Length < sizeof(uint) ? 0 : BinaryPrimitives.ReadUInt32BigEndian(range.Lower))))
            {
                Compact([.. table], flush);
            }
        }
    }

    private unsafe void Compact(List<RemovedRange> ranges, Action flush)
    {
        var (family, lower, upper) = (ranges[0].Family, ranges.Select(static range => range.Lower).Min(ByteOrder.Instance)!, ranges.Select(static range => range.Upper).Max(ByteOrder.Instance)!);
        var removedBytes = ranges.Sum(range => ApproximateSize(_db, family, range.Lower, range.Upper, out _));
        if (!Reclaims || _removed.IsAddingCompleted || removedBytes < (_space.IsRunningOut ? 1 : ReclaimedBytesMin))
        {
            return;
        }

        flush();

        // RocksDB reserves as much space for a compaction's output as for its input. Lift the limit if most of the input is deleted data.
        _isFreeingTable = 2 * removedBytes >= ApproximateSize(_db, family, lower, upper, out _);
        rocksdb_sst_file_manager_set_max_allowed_space_usage(_files, _isFreeingTable ? 0 : rocksdb_sst_file_manager_get_total_size(_files) + (ulong)(Math.Min(_space.Free(), Slack) + Slack));
        fixed (byte* start = lower, end = upper)
        {
            rocksdb_compact_range_cf(_db, family, start, (nuint)lower.Length, end, (nuint)upper.Length);
        }

        _isFreeingTable = false;
    }

    /// <summary>Sets the level-0 file count at which writes stall. On failure, the old value stays.</summary>
    private unsafe void SetLevel0FilesMax(nint family, int count)
    {
        byte* error = null;
        var value = count.ToString(System.Globalization.CultureInfo.InvariantCulture);
        rocksdb_set_options_cf(_db, family, 2, ["level0_slowdown_writes_trigger", "level0_stop_writes_trigger"], [value, value], &error);
        _ = TakeError(error);
    }
}
