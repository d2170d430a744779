using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Replica.Reads.Isolation;
using Coterie.Storage;

namespace Coterie.Replica.Reads;

/// <summary>Reads a token range into a page with one table scan. A partition resumed from an earlier page is read separately.</summary>
internal sealed class TokenRangeReader(ReadSource source, Page page, SliceSet slices, PartitionReader partitions)
{
    /// <summary>Appended to a partition's key prefix, this byte sorts after all of its entries, whose keys start with a smaller kind byte.</summary>
    private const byte AfterPartition = 0xFF;

    private readonly PooledBuffer _key = new();
    private readonly PooledBuffer _upper = new();
    private readonly PooledBuffer _partitionKey = new();
    private int _prefix;

    public void Read(in ReadCommandReader command)
    {
        var lower = _partitionKey;
        if (command.HasResume)
        {
            if (!command.ResumeEntryKey.IsEmpty)
            {
                partitions.TryRead(command, command.ResumeToken, command.ResumePartitionKey, cachedOnly: false, out var ended);
                if (ended)
                {
                    return;
                }

                if (page.IsFull)
                {
                    page.FinishStopped([]);
                    return;
                }
            }

            lower.Truncate(0);
            DataKey.WritePartition(command.Table, command.ResumeToken, command.ResumePartitionKey, lower);
            lower.Write([AfterPartition]);
        }
        else
        {
            lower.Truncate(0);
            DataKey.WriteTokenStart(command.Table, new Token(command.Token.Value + 1), lower);
        }

        _key.Truncate(0);
        _key.Write(lower.Span);
        while (WalkFrom(command))
        {
        }
    }

    public void Clear()
    {
        _key.Clear();
        _upper.Clear();
        _partitionKey.Clear();
    }

    /// <summary>Scans from <see cref="_key"/>. Returns true if a partition was cut short and the scan must resume at that key.</summary>
    private bool WalkFrom(in ReadCommandReader command)
    {
        _upper.Truncate(0);
        if (command.EndToken.Value == long.MaxValue)
        {
            DataKey.WriteTokenStart(new StorageId(checked(command.Table.Value + 1)), Token.Minimum, _upper);
        }
        else
        {
            DataKey.WriteTokenStart(command.Table, new Token(command.EndToken.Value + 1), _upper);
        }

        using var cursor = source.Store.Scan(StorageArea.Data, _key.Span, _upper.Span, reverse: false);
        var inPartition = false;
        while (cursor.MoveNext())
        {
            if (!inPartition || !cursor.Key.StartsWith(_key.Span))
            {
                if (inPartition && EndPartitionAndPage())
                {
                    return false;
                }

                BeginPartition(cursor.Key);
                inPartition = true;
            }

            var entryKey = cursor.Key[_prefix..];
            var pageEnd = Entry(command, entryKey, cursor.Value);
            if (pageEnd != PageEnd.None)
            {
                var ended = page.EndAt(pageEnd, entryKey);
                if (!ended && page.IsFull)
                {
                    page.FinishStopped([]);
                    ended = true;
                }

                _key.Write([AfterPartition]);
                return !ended;
            }
        }

        if (inPartition)
        {
            page.EndPartition(limited: false);
        }

        page.Finish();
        return false;
    }

    /// <summary>True if the partition just ended fills the page.</summary>
    private bool EndPartitionAndPage()
    {
        page.EndPartition(limited: false);
        if (!page.IsFull)
        {
            return false;
        }

        page.FinishStopped([]);
        return true;
    }

    private void BeginPartition(ReadOnlySpan<byte> dataKey)
    {
        _partitionKey.Truncate(0);
        _prefix = DataKey.Read(dataKey, out _, out var token, _partitionKey);
        page.BeginPartition(token, _partitionKey.Span, resumed: false);
        _key.Truncate(0);
        _key.Write(dataKey[.._prefix]);
    }

    private PageEnd Entry(in ReadCommandReader command, ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        if (entryKey.IsEmpty)
        {
            throw new MalformedDataException("a key without an entry key");
        }

        switch ((EntryKind)entryKey[0])
        {
            case EntryKind.Header:
                page.Header(row);
                return PageEnd.None;
            case EntryKind.Static:
                if (command.WithStatic)
                {
                    page.Static(row);
                }

                return PageEnd.None;
            case EntryKind.RangeTombstone:
                page.Range(command, slices, entryKey.ToArray(), new RowReader(row).RowDeletion);
                return PageEnd.None;
            case EntryKind.Row:
                return slices.Contains(command, entryKey) ? page.Row(entryKey, row) : page.Skipped();
            default:
                throw new MalformedDataException($"an entry of kind 0x{entryKey[0]:X2}");
        }
    }
}
