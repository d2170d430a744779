using System.Buffers;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Replica.Merkle;
using Coterie.Storage;

namespace Coterie.Replica.Tests.Merkle;

/// <summary>Merkle trees hash rows, even when a row spans several records. Here the records of a row share a key prefix.</summary>
public sealed class RowCursorTests
{
    private static readonly byte[] First = TestData.Value(1, "a", column: 1);
    private static readonly byte[] Second = TestData.Value(2, "b", column: 2);
    private static readonly byte[] Third = TestData.Tombstone(3);

    [Fact]
    public void Records_of_one_row_are_one_row()
    {
        AssertRows([([1], Joined(First, Second, Third)), ([2], First)], ([1, 1], First), ([1, 2], Second), ([1, 3], Third), ([2, 1], First));
        AssertRows([([1], First), ([2], Joined(First, Second))], ([1, 1], First), ([2, 1], First), ([2, 2], Second));
        AssertRows([([1], First), ([2], Joined(First, Second)), ([3], Third)], ([1], First), ([2, 1], First), ([2, 2], Second), ([3], Third));
        AssertRows([([1], First), ([2], Second)], ([1], First), ([2], Second));
        AssertRows([]);
    }

    [Fact]
    public void Leaf_bounds_counts_and_hashes_do_not_depend_on_record_layout()
    {
        var keys = Enumerable.Range(0, 2_000).Select(static i => new byte[] { (byte)(i >> 8), (byte)i }).ToList();
        var whole = Read(keys.Select(static key => (key, Joined(First, Second, Third))), static record => record);
        var spread = Read(
            keys.SelectMany(static key => new[] { ([.. key, 1], First), ((byte[])[.. key, 2], Second), ([.. key, 3], Third) }), static record => record[..2]);

        Assert.True(whole.Contents.Count > 2);
        Assert.Equal(2_000, whole.RowsRead);
        Assert.Equal(whole.RowsRead, spread.RowsRead);
        Assert.Equivalent(whole.Contents, spread.Contents, strict: true);
    }

    private static LeafReading Read(IEnumerable<(byte[] Key, byte[] Value)> records, RowKeyOf rowKeyOf)
    {
        using var rows = new RowCursor(new Records([.. records]), rowKeyOf);
        return LeafReading.Of(rows, [], new CreationTime(1), long.MaxValue);
    }

    private static void AssertRows((byte[] Key, byte[] Row)[] expected, params (byte[] Key, byte[] Value)[] records)
    {
        using var cursor = new RowCursor(new Records(records), static record => record[..1]);
        foreach (var (key, row) in expected)
        {
            Assert.True(cursor.MoveNext());
            Assert.Equal(key, cursor.Key.ToArray());
            Assert.Equal(row, cursor.Row.ToArray());
        }

        Assert.False(cursor.MoveNext());
    }

    private static byte[] Joined(params byte[][] parts) => parts.Aggregate(static (left, right) =>
    {
        var joined = new ArrayBufferWriter<byte>();
        RowMerge.Merge(left, right, joined);
        return joined.WrittenSpan.ToArray();
    });

    private sealed class Records((byte[] Key, byte[] Value)[] records) : IStorageCursor
    {
        private int _at = -1;

        public ReadOnlySpan<byte> Key => records[_at].Key;

        public ReadOnlySpan<byte> Value => records[_at].Value;

        public bool MoveNext() => ++_at < records.Length;

        public void SkipTo(ReadOnlySpan<byte> key) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
