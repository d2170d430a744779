using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Replica.Reads.Isolation;
using Coterie.Storage.Cache;

namespace Coterie.Replica.Reads;

/// <summary>Answers a scan from a partition's start out of the row cache, or collects its rows for the cache. Reused.</summary>
/// <remarks>
/// A scan that meets a dead row is left to <see cref="TombstoneCache"/>, which can skip such rows. So is a read of live rows only, which
/// expects them.
/// </remarks>
internal sealed class FirstRowsRead(ReadSource source, Page page)
{
    private readonly PooledBuffer _rows = new();
    private CachePermit _permit;
    private bool _isCollecting;
    private int _passedOver;

    /// <summary>Begins a scan, before its cursor is opened. Returns true if <see cref="TryAnswer"/> takes the scan's place.</summary>
    /// <param name="isWhole">Whether the scan's bounds are those of the partition.</param>
    /// <param name="mayFail">Whether the read is repeated if the cached rows turn out to be too few.</param>
    public bool Begin(in ReadCommandReader command, ReadOnlySpan<byte> partition, bool isWhole, bool mayFail)
    {
        _isCollecting = false;
        _passedOver = page.PassedOver;
        if (!isWhole || command.IsLiveOnly || source.Rows is not { } cache)
        {
            return false;
        }

        if (cache.TryGetFirstRows(partition, command.Reversed, Math.Min(command.Limit, command.PartitionLimit), _rows, out _permit))
        {
            return mayFail;
        }

        _isCollecting = FirstRows.TryBegin(partition, command.Reversed, _rows);
        return false;
    }

    /// <summary>Adds the cached rows to the page. Returns false if too few are live: further rows would be of a later state.</summary>
    /// <param name="last">The entry key of the row that reached a limit.</param>
    public bool TryAnswer(scoped ReadOnlySpan<byte> partition, out PageEnd pageEnd, out ReadOnlySpan<byte> last)
    {
        var rows = new FirstRows(_rows.Span);
        pageEnd = PageEnd.None;
        while (pageEnd == PageEnd.None && rows.MoveNext())
        {
            pageEnd = page.Row(rows.EntryKey, rows.Row);
        }

        if (page.PassedOver != _passedOver)
        {
            source.Rows!.RemoveFirstRows(partition);
        }

        last = rows.EntryKey;
        return pageEnd != PageEnd.None || rows.IsComplete;
    }

    /// <summary>Collects a scanned row, after the page has taken it.</summary>
    public void Row(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row) =>
        _isCollecting = _isCollecting && page.PassedOver == _passedOver && FirstRows.TryAppend(entryKey, row, _rows);

    /// <summary>Caches the collected rows, unless the scan has left a gap between them.</summary>
    /// <param name="isComplete">Whether the scan reached the partition's end.</param>
    public void End(bool hasSkipped, bool isComplete)
    {
        if (!_isCollecting || hasSkipped)
        {
            return;
        }

        if (isComplete)
        {
            FirstRows.MarkComplete(_rows);
        }

        source.Rows!.AddFirstRows(_rows.Span, _permit);
    }

    /// <summary>Gives up the buffer, since thousands of reads may be pooled.</summary>
    public void Clear() => _rows.Release();
}
