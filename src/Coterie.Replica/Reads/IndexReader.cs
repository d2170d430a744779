using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Wire;
using Coterie.Replica.Indexes;
using Coterie.Replica.Reads.Isolation;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Reads;

/// <summary>
/// Reads a token range through a secondary index. The index supplies candidate rows, which are read and filtered as usual, so the reply
/// equals that of a full scan.
/// </summary>
internal sealed class IndexReader
{
    private const int RowsMin = 64;

    /// <summary>The minimum number of non-matching candidates that justifies a sweep of the index.</summary>
    private const int SuspectRowsMin = 256;

    private readonly Page _page;
    private readonly SliceSet _slices;
    private readonly SliceSet _rows = new();
    private readonly PartitionReader _partitions;
    private readonly IndexMaintainer _indexes;
    private readonly IndexSearch _search;
    private readonly PooledBuffer _key = new();
    private readonly PooledBuffer _partitionKey = new();

    public IndexReader(ReadSource source, Page page, SliceSet slices, IndexMaintainer indexes)
    {
        (_page, _slices, _indexes) = (page, slices, indexes);
        _partitions = new PartitionReader(source, page, _rows);
        _search = new IndexSearch(source);
    }

    /// <returns>False if no index applies or is selective enough; nothing was read then.</returns>
    public bool TryRead(in ReadCommandReader command, TableIndexes indexes, IReadOnlyList<RowFilter> tests, RowFilterEvaluator tester)
    {
        foreach (var test in tests.OrderByDescending(static test => test.IsOfOneValue))
        {
            foreach (var index in indexes.Columns)
            {
                if (index.Answers(test) && _indexes.IsBuilt(index.Id))
                {
                    var wanted = (int)Math.Clamp(4L * command.Limit, RowsMin, Limits.PageRowsMax);
                    if (_search.TryFind(command, index, test, wanted, out var isAll) is not { } found)
                    {
                        continue;
                    }

                    Read(command, found, isAll, isCut: found.Count == wanted + IndexSearch.ExtraRowsMax);
                    if (found.Count - tester.Found >= SuspectRowsMin && tester.Found < found.Count / 2)
                    {
                        _indexes.Suspect(index.Id);
                    }

                    return true;
                }
            }
        }

        return false;
    }

    public void Clear()
    {
        _partitions.Clear();
        _key.Clear();
        _partitionKey.Clear();
    }

    /// <param name="places">The candidate rows' keys without the table id, in order.</param>
    /// <param name="isAll">True if there are no further candidates.</param>
    /// <param name="isCut">True if the last partition may have further candidates.</param>
    private void Read(in ReadCommandReader command, List<byte[]> places, bool isAll, bool isCut)
    {
        var rows = new List<byte[]>();
        for (var next = 0; next < places.Count;)
        {
            var token = ReadPartition(command, places, ref next, rows, out var last);
            _rows.Load(rows);
            _partitions.TryRead(command, token, _partitionKey.Span, cachedOnly: false, out var ended);
            if (ended)
            {
                return;
            }

            if (_page.IsFull || (next == places.Count && !isAll))
            {
                var isPartitionSearched = !_page.IsFull && !isCut;
                _page.FinishStopped(_page.IsPartitionDone || isPartitionSearched ? [] : last);
                return;
            }
        }

        _page.Finish();
    }

    /// <summary>Collects the next partition's candidate rows that lie in the command's slices.</summary>
    /// <param name="last">The entry key of the partition's last candidate.</param>
    private Token ReadPartition(in ReadCommandReader command, List<byte[]> places, ref int next, List<byte[]> rows, out byte[] last)
    {
        rows.Clear();
        var token = Split(command, places[next], out var at);
        var partition = places[next].AsSpan(0, at);
        do
        {
            last = places[next][at..];
            if (last[0] == (byte)EntryKind.Row && _slices.Contains(command, last))
            {
                rows.Add(last);
            }

            next++;
        }
        while (next < places.Count && places[next].AsSpan().StartsWith(partition));
        return token;
    }

    /// <param name="at">The offset at which the entry key begins.</param>
    private Token Split(in ReadCommandReader command, byte[] place, out int at)
    {
        _key.Truncate(0);
        _key.WriteUInt32(command.Table.Value);
        _key.Write(place);
        _partitionKey.Truncate(0);
        at = DataKey.Read(_key.Span, out _, out var token, _partitionKey) - IndexedColumn.IdBytes;
        return token;
    }
}
