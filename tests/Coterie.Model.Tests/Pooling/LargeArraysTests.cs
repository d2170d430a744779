using Coterie.Model.Pooling;

namespace Coterie.Model.Tests.Pooling;

public sealed class LargeArraysTests
{
    [Fact]
    public void A_returned_array_is_reused()
    {
        var arrays = new LargeArrays(keptBytesMax: 10_000);
        var first = arrays.Rent(3_000);
        arrays.Return(first);
        Assert.NotSame(first, arrays.Rent(3_001));
        Assert.NotSame(first, arrays.Rent(1_000));
        Assert.Same(first, arrays.Rent(2_900));
        Assert.NotSame(first, arrays.Rent(2_900));
        arrays.Return(first);
        arrays.Clear();
        Assert.NotSame(first, arrays.Rent(2_900));
    }

    [Fact]
    public void The_pool_retains_at_most_its_byte_limit()
    {
        var arrays = new LargeArrays(keptBytesMax: 10_000);
        var given = Enumerable.Range(0, 10).Select(_ => arrays.Rent(3_000)).ToHashSet();
        foreach (var array in given)
        {
            arrays.Return(array);
        }

        Assert.Equal(3, Enumerable.Range(0, 10).Count(_ => given.Contains(arrays.Rent(3_000))));
    }
}
