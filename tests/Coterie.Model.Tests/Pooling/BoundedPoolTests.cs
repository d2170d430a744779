using Coterie.Model.Pooling;

namespace Coterie.Model.Tests.Pooling;

public sealed class BoundedPoolTests
{
    private readonly BoundedPool<string> _pool = new(capacity: 2, static () => "new");

    [Fact]
    public void The_object_that_was_returned_last_is_rented_first()
    {
        _pool.Return("first");
        _pool.Return("second");

        Assert.Equal(("second", "first", "new"), (_pool.Rent(), _pool.Rent(), _pool.Rent()));
    }

    [Fact]
    public void A_full_pool_keeps_no_more_objects()
    {
        _pool.Return("first");
        _pool.Return("second");
        _pool.Return("third");

        Assert.Equal(2, _pool.Count);
        Assert.Equal("second", _pool.Rent());
    }
}
