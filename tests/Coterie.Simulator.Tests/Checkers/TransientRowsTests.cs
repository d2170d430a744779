using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

[Quick]
public sealed class TransientRowsTests
{
    [Theory]
    [InlineData(10, true, null)]
    [InlineData(10, false, "is gone")]
    [InlineData(25, true, null)]
    [InlineData(25, false, null)]
    [InlineData(40, true, "has expired")]
    [InlineData(40, false, null)]
    public void A_row_must_expire_within_its_margin(long readAt, bool isSeen, string? violation)
    {
        var rows = new TransientRows();
        var row = rows.Add(rows.AddPartition());
        (row.Inserted, row.MayExpire, row.Expired) = (1, 20, 30);

        rows.Observe(row.Partition, isSeen ? [row.Clustering] : new HashSet<int>(), readAt, readAt + 1);

        Assert.Equal(violation, rows.Wrong?.Split(',')[0]);
    }
}
