using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Replica.Reads.Isolation;
using Coterie.Storage.Cache;

namespace Coterie.Replica.Reads;

/// <summary>
/// Answers a scan that begins at a partition's start from the row cache, or collects the scanned rows for the cache. An
/// instance is reused for many reads.
/// </summary>
/// <remarks>
/// The rows of a scan that meets a dead row are not cached, because <see cref="TombstoneCache"/> can skip such rows. A read of live rows
/// only does not use this cache either, because it expects to meet dead rows.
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

    /// <summary>
    /// Adds the cached rows to the page. Returns false if too few of them are live to complete it. The scan cannot just continue after
    /// them, because further rows would come from a later state of the store.
    /// </summary>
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

    /// <summary>Releases the buffer, since thousands of idle reads may be pooled and each would otherwise keep one.</summary>
    public void Clear() => _rows.Release();
}
