using System.Buffers;
using Coterie.Model.Ids;
using Coterie.Model.Rows;
using CsCheck;

namespace Coterie.Model.Tests.Rows;

public sealed class RowSelectionTests
{
    private const int Iterations = 20_000;
    private const long Now = 1;

    private static readonly Gen<ushort[]> Columns = Gen.OneOf<ushort>(0, 1, 2, 40, 1000, 1001).Array[0, 3].Select(static ids => (ushort[])[.. ids.Distinct().Order()]);

    [Fact]
    public void Selection_keeps_the_wanted_columns_and_one_live_cell_if_the_row_needs_it() =>
        Gen.Select(RowGen.Encoded, Columns).ForAll(
            static (row, columns) =>
            {
                var whole = RowState.Decode(row);
                Assert.Equal(whole.IsLive(Now), TrySelect(row, columns, out var selected));
                if (!whole.IsLive(Now))
                {
                    Assert.Empty(selected);
                    return;
                }

                RowMerge.ValidateStored(selected);
                var some = RowState.Decode(selected);
                Assert.True(some.IsLive(Now));
                Assert.Equal(Wanted(whole, columns).ToString(), Wanted(some, columns).ToString());
                Assert.Equal(Wanted(whole, columns).IsLive(Now) ? 0 : 1, Cells(some) - Cells(Wanted(some, columns)));
            },
            Iterations);

    /// <summary>Replicas are compared only on the selected columns. If those are equal, merging the full rows must not change them.</summary>
    [Fact]
    public void Rows_with_equal_selections_give_the_same_result_when_merged()
    {
        var equal = 0;
        Gen.Select(RowGen.Rows, RowGen.Rows, Columns).ForAll(
            (one, unwanted, columns) =>
            {
                // A row with the same wanted columns and different other columns.
                var another = Wanted(one, columns);
                Fill(another, unwanted, columns);
                byte[] left = one.Encode(), right = another.Encode();
                if (!TrySelect(left, columns, out var selected) || !TrySelect(right, columns, out var same) || !selected.AsSpan().SequenceEqual(same))
                {
                    return;
                }

                Interlocked.Increment(ref equal);
                var merged = new ArrayBufferWriter<byte>();
                RowMerge.Merge(left, right, merged);
                Assert.True(TrySelect(merged.WrittenSpan, columns, out var both));
                Assert.Equal(Wanted(RowState.Decode(selected), columns).ToString(), Wanted(RowState.Decode(both), columns).ToString());
            },
            Iterations,
            inEveryTier: true);
        Assert.True(equal > Iterations / 20, $"only {equal} pairs were alike");
    }

    private static bool TrySelect(ReadOnlySpan<byte> row, ushort[] columns, out byte[] selected)
    {
        var destination = new ArrayBufferWriter<byte>();
        var isLive = RowSelection.TryApply(row, [.. columns.Select(static id => new ColumnId(id))], Now, destination);
        selected = destination.WrittenSpan.ToArray();
        return isLive;
    }

    private static RowState Wanted(RowState row, ushort[] columns)
    {
        var wanted = new RowState { Deletion = row.Deletion, Marker = row.Marker };
        Copy(row, wanted, columns.Contains);
        return wanted;
    }

    private static void Fill(RowState row, RowState others, ushort[] columns) => Copy(others, row, column => !columns.Contains(column));

    private static void Copy(RowState from, RowState to, Func<ushort, bool> takes)
    {
        foreach (var (id, cell) in from.Simple.Where(one => takes(one.Key)))
        {
            to.Simple[id] = cell;
        }

        foreach (var (id, deletion) in from.CollectionDeletions.Where(one => takes(one.Key)))
        {
            to.CollectionDeletions[id] = deletion;
        }

        foreach (var (id, elements) in from.Elements.Where(one => takes(one.Key)))
        {
            to.Elements[id] = elements;
        }
    }

    private static int Cells(RowState row) => row.Simple.Count + row.Elements.Sum(static one => one.Value.Count);
}
