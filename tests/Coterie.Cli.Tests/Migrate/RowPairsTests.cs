using Coterie.Cli.Migrate.Rows;
using Coterie.Model.Types;

namespace Coterie.Cli.Tests.Migrate;

public sealed class RowPairsTests
{
    [Theory]
    [InlineData("1 2 3", "1 2 3", "1=1 2=2 3=3")]
    [InlineData("1 3", "2 3 4", "1= =2 3=3 =4")]
    [InlineData("", "1 2", "=1 =2")]
    [InlineData("5 6", "", "5= 6=")]
    [InlineData("", "", "")]
    public async Task Source_and_target_rows_are_paired_by_key(string sources, string targets, string expected)
    {
        var pairs = await RowPairs.MatchAsync(Rows(sources), Rows(targets), CancellationToken.None).Select(static pair => $"{pair.Source?.Place.Token}={pair.Target?.Place.Token}").ToListAsync();

        Assert.Equal(expected, string.Join(' ', pairs));
    }

    [Fact]
    public void The_token_ranges_cover_the_whole_ring()
    {
        var parts = Enumerable.Range(0, 7).Select(static index => TokenRange.Part(index, 7)).ToList();

        Assert.Equal((long.MinValue, long.MaxValue), (parts[0].After, parts[^1].Last));
        Assert.All(parts.Zip(parts.Skip(1)), static pair => Assert.Equal(pair.First.Last, pair.Second.After));
        Assert.Equal(new TokenRange(long.MinValue, long.MaxValue), TokenRange.Part(0, 1));
    }

    [Fact]
    public void Rows_sort_by_token_then_partition_key_then_clustering_order()
    {
        var order = new KeyOrder([NativeType.Int, NativeType.Text], [true, false]);
        RowPosition[] places =
        [
            Place(1, "a"), // The static row comes first.
            Place(1, "a", Int(2), "b"u8.ToArray()),
            Place(1, "a", Int(2), "ba"u8.ToArray()),
            Place(1, "a", Int(-1), ""u8.ToArray()),
            Place(1, "a", Int(-1), "a"u8.ToArray()),
            Place(1, "b", Int(7), "a"u8.ToArray()),
            Place(2, "a", Int(9), "a"u8.ToArray()),
        ];

        Assert.Equal(places, places.Reverse().Order());

        RowPosition Place(long token, string partition, params ReadOnlyMemory<byte>[] clustering) => order.Place(token, [System.Text.Encoding.UTF8.GetBytes(partition)], clustering);

        static ReadOnlyMemory<byte> Int(int value) => new[] { (byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value };
    }

    private static IAsyncEnumerable<StoredRow> Rows(string tokens) => tokens.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(static token => new StoredRow([], new RowPosition(long.Parse(token, System.Globalization.CultureInfo.InvariantCulture), default, default), false, [])).ToAsyncEnumerable();
}
