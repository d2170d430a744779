using Coterie.Model.Pooling;

namespace Coterie.Model.Tests.Pooling;

public sealed class LargeArraysTests
{
    [Fact]
    public void An_array_that_was_given_back_is_the_next_ones()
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
    public void So_much_is_kept_and_no_more()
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
