using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Storage;

namespace Coterie.Backups.Restores;

/// <summary>A cursor over the entries that a store would have after some mutations, for the tokens (after, end].</summary>
internal sealed class MutationRows : IStorageCursor
{
    private readonly SortedList<byte[], byte[]> _entries =
        new(Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right)));

    private int _place = -1;

    public MutationRows(IEnumerable<ReadOnlyMemory<byte>> mutations, Token after, Token end)
    {
        foreach (var mutation in mutations)
        {
            var reader = new MutationReader(mutation.Span);
            var partition = new ArrayBufferWriter<byte>();
            DataKey.WritePartition(reader.Table, reader.Token, reader.PartitionKey, partition);
            while (reader.Token.Value > after.Value && reader.Token.Value <= end.Value && reader.MoveNext())
            {
                byte[] key = [.. partition.WrittenSpan, .. reader.EntryKey];
                var merged = new ArrayBufferWriter<byte>();
                RowMerge.Merge(_entries.TryGetValue(key, out var earlier) ? earlier : reader.Row, reader.Row, merged);
                _entries[key] = merged.WrittenSpan.ToArray();
            }
        }
    }

    public ReadOnlySpan<byte> Key => _entries.GetKeyAtIndex(_place);

    public ReadOnlySpan<byte> Value => _entries.GetValueAtIndex(_place);

    public bool MoveNext() => ++_place < _entries.Count;

    public void SkipTo(ReadOnlySpan<byte> key) => throw new NotSupportedException();

    public void Dispose() => _entries.Clear();
}
