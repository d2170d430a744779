using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Iterates over the given keys in order, yielding each row's version on both replicas.</summary>
/// <remarks>
/// Invariant: at most one reply per side is in memory. Each side is paged on demand, so even if their row sizes differ widely, neither is
/// read far ahead of the other and no row is read twice.
/// </remarks>
internal sealed class RowPages(IReadOnlyList<byte[]> keys, int from, RowPages.Side driver, RowPages.Side peer)
{
    /// <summary>Index of the next row.</summary>
    public int Done { get; private set; } = from;

    /// <summary>Returns the next row, or null at the end.</summary>
    public async Task<Row?> NextAsync()
    {
        if (Done == keys.Count)
        {
            return null;
        }

        var key = keys[Done];
        var local = await driver.TakeAsync(keys, Done);
        var remote = await peer.TakeAsync(keys, Done);
        Done++;
        return new Row(key, local, remote);
    }

    /// <param name="Local">The driving replica's version; null if it has none.</param>
    /// <param name="Peer">The peer's version; null if it has none.</param>
    internal sealed record Row(byte[] Key, byte[]? Local, byte[]? Peer);

    /// <summary>One replica and its current page of rows.</summary>
    /// <param name="node">The replica's id.</param>
    /// <param name="fetch">Fetches the rows for the keys from a given index on.</param>
    internal sealed class Side(NodeId node, Func<NodeId, IReadOnlyList<byte[]>, int, Task<FetchedRows>> fetch)
    {
        private readonly Dictionary<byte[], byte[]> _rows = new(KeyComparer.Instance);
        private int _end;

        public async Task<byte[]?> TakeAsync(IReadOnlyList<byte[]> keys, int index)
        {
            if (index >= _end)
            {
                var page = await fetch(node, keys, index);
                Keep(page.Entries.Span);
                _end = index + page.Keys;
            }

            _rows.Remove(keys[index], out var row);
            return row;
        }

        private void Keep(ReadOnlySpan<byte> entries)
        {
            var reader = new ByteReader(entries);
            while (EntryList.TryRead(ref reader, out var key, out var row))
            {
                RowMerge.ValidateStored(row);
                _rows[key.ToArray()] = row.ToArray();
            }
        }
    }
}
