using Coterie.Model.Ids;
using Coterie.Replica.Outliers;

namespace Coterie.Replica.Tests.Outliers;

public sealed class FrequentPartitionsTests
{
    private static readonly StorageId Table = new(7);

    private readonly FrequentPartitions _frequent = new();

    [Fact]
    public void Frequent_partitions_are_found_among_many_rare_ones()
    {
        for (var i = 0; i < 100_000; i++)
        {
            Add(i % 10 == 0 ? -1 : i % 10 == 5 ? -2 : i);
        }

        Assert.Equal(100_000, _frequent.Total);
        var found = _frequent.AtLeast(5_000).Select(static one => (Key: BitConverter.ToInt64(one.PartitionKey.Span), one.Count)).OrderByDescending(static one => one.Key).ToList();
        Assert.Equal([-1, -2], found.Select(static one => one.Key));
        Assert.All(found, static one => Assert.InRange(one.Count, 10_000 - (100_000 / FrequentPartitions.Places), 10_000));
    }

    [Fact]
    public void Counts_are_never_overestimated()
    {
        for (var i = 0; i < 10_000; i++)
        {
            Add(i % 1_000);
        }

        Assert.Empty(_frequent.AtLeast(11));
    }

    [Fact]
    public void Clear_resets_all_counts()
    {
        Add(1);
        _frequent.Clear();
        Add(2);
        Assert.Equal(1, _frequent.Total);
        Assert.Equal(2, BitConverter.ToInt64(Assert.Single(_frequent.AtLeast(1)).PartitionKey.Span));
    }

    private void Add(long key) => _frequent.Add(Table, new Token(key), BitConverter.GetBytes(key));
}
