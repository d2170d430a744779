using Coterie.Model.Rows;
using CsCheck;

namespace Coterie.Model.Tests.Rows;

public sealed class MeaningHashTests
{
    private const int Iterations = 10_000;

    private static readonly byte[] Key = [0, 0, 0, 1, 2];

    [Fact]
    public void Rows_hash_equally_exactly_when_they_mean_the_same() =>
        Gen.Select(RowGen.Encoded, RowGen.Encoded).ForAll(
            (x, y) => Assert.Equal(WithoutFlag(x).AsSpan().SequenceEqual(WithoutFlag(y)), Of(x) == Of(y)),
            Iterations);

    /// <summary>A later format may split a row into several records, or pack rows into one. The sum of hashes must not change.</summary>
    [Fact]
    public void A_row_in_many_records_has_the_hash_of_the_row_in_one() =>
        RowGen.Encoded.ForAll(
            row =>
            {
                UInt128 sum = 0;
                foreach (var part in RowParts.Of(row, bytesWanted: 1, elementsMax: 1))
                {
                    sum += Of(part.ToArray());
                }

                Assert.Equal(Of(row), sum);
            },
            Iterations);

    [Fact]
    public void A_header_with_only_the_ranges_flag_has_no_meaning_hash()
    {
        Assert.False(EntryHash.TryOf(Key, RowWriter.HeaderWithRanges, out var hash));
        Assert.Equal(UInt128.Zero, hash);
    }

    [Fact]
    public void The_same_row_under_another_key_is_another_entry() =>
        RowGen.Encoded.Where(row => Of(row) != 0).ForAll(
            row =>
            {
                EntryHash.TryOf([.. Key, 0], row, out var other);
                Assert.NotEqual(Of(row), other);
            },
            Iterations);

    private static UInt128 Of(byte[] row)
    {
        EntryHash.TryOf(Key, row, out var hash);
        return hash;
    }

    private static byte[] WithoutFlag(byte[] row) => [(byte)(row[0] & ~RowWriter.HeaderWithRanges[0]), .. row.AsSpan(1)];
}
