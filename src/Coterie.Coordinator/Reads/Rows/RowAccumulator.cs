using Coterie.Model.Reads;

namespace Coterie.Coordinator.Reads.Rows;

/// <summary>
/// Assembles a read's result from several steps: joins the parts of a partition, drops dead rows (which only the merge needed), and applies
/// the command's limits. Pure.
/// </summary>
/// <param name="command">The client's read. Its resume point identifies the partition that the previous page began.</param>
/// <param name="withDeletions">Whether to keep dead rows and deletions instead; see <see cref="ReadRequest.WithDeletions"/>.</param>
internal sealed class RowAccumulator(ReadCommand command, bool withDeletions = false)
{
    private readonly List<PartitionRows> _partitions = [];
    private PartitionRows? _open;

    /// <summary>The current partition's rows: either one step's list, uncopied, or <see cref="_gathered"/>.</summary>
    private IReadOnlyList<RowEntry> _rows = [];
    private List<RowEntry>? _gathered;
    private IReadOnlyList<RangeDeletion> _ranges = [];
    private int _live;
    private int _liveBeforePartition;

    /// <summary>True if a row was left out because of <see cref="ReadCommand.Limit"/>.</summary>
    public bool WasCut { get; private set; }

    /// <summary>The live rows so far. A static row counts only once its partition has ended without other rows.</summary>
    public int Live => _live;

    /// <summary>Whether the current partition has a row in the result, after which another read could resume.</summary>
    public bool HasRows => _rows.Count > 0;

    public bool IsFull => _live >= command.Limit;

    private bool IsPartitionFull => _live - _liveBeforePartition >= command.PartitionLimit;

    public void Add(IReadOnlyList<PartitionRows> partitions)
    {
        for (var i = 0; i < partitions.Count; i++)
        {
            Add(partitions[i]);
        }
    }

    /// <summary>Returns the result. Nothing may be added afterwards.</summary>
    public IReadOnlyList<PartitionRows> Finish()
    {
        Close();
        return _partitions;
    }

    private void Add(PartitionRows partition)
    {
        if (_open is null || _open.Token != partition.Token || !_open.PartitionKey.Span.SequenceEqual(partition.PartitionKey.Span))
        {
            Close();
        }

        // Each later step repeats the partition's static row and deletions, so this step's copy of them replaces the earlier copy.
        _open = partition;
        if (withDeletions)
        {
            // A later step may leave out the range tombstones that end before it.
            _ranges = [.. _ranges, .. partition.Ranges];
        }

        var live = LiveRows.OfRows(partition, command);
        if (_rows.Count == 0 && live == partition.Rows.Count && live <= command.PartitionLimit && live <= command.Limit - _live)
        {
            _rows = partition.Rows;
            _live += live;
        }
        else if (live > 0 || withDeletions)
        {
            AddSome(partition.Rows);
        }
    }

    private void AddSome(IReadOnlyList<RowEntry> more)
    {
        if (_gathered is null || !ReferenceEquals(_rows, _gathered))
        {
            _rows = _gathered = [.. _rows];
        }

        for (var i = 0; i < more.Count; i++)
        {
            var isLive = LiveRows.IsLive(more[i].Row.Span, command);
            if (!(isLive || withDeletions) || IsPartitionFull)
            {
                continue;
            }

            if (IsFull)
            {
                WasCut = true;
                return;
            }

            _gathered.Add(more[i]);
            _live += isLive ? 1 : 0;
        }
    }

    private void Close()
    {
        if (_open is { } partition)
        {
            var resumed = command.ResumeAfter is { EntryKey.IsEmpty: false } point && IsAt(partition, point);
            if (HasRows || withDeletions)
            {
                Keep(partition);
            }
            else if (!resumed && LiveRows.IsStaticLive(partition, command))
            {
                WasCut |= IsFull;
                if (!IsFull)
                {
                    Keep(partition);
                    _live++;
                }
            }
        }

        _open = null;
        _rows = [];
        _ranges = [];
        _liveBeforePartition = _live;
    }

    private static bool IsAt(PartitionRows partition, ResumePoint point) =>
        partition.Token == point.Token && partition.PartitionKey.Span.SequenceEqual(point.PartitionKey.Span);

    private void Keep(PartitionRows partition)
    {
        // The partition is complete if the last step hit the per-partition limit, unless the overall limit has dropped some of that step's rows.
        var isLimited = (partition.Limited && !WasCut) || IsPartitionFull;
        var isUnchanged = ReferenceEquals(_rows, partition.Rows) && isLimited == partition.Limited && _ranges.Count == 0;
        _partitions.Add(isUnchanged ? partition : new PartitionRows
        {
            Token = partition.Token,
            PartitionKey = partition.PartitionKey,
            PartitionDeletion = partition.PartitionDeletion,
            Ranges = _ranges,
            Static = partition.Static,
            Rows = _rows,
            Limited = isLimited,
        });
    }
}
