using Coterie.Cluster.Membership;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Wire;
using Coterie.Replica.Stores;

namespace Coterie.Replica.Tests.Stores;

public sealed class StoreHistoryTests
{
    private const long Created = 500;

    /// <summary>
    /// The history of a store that was started twice. Its count went from 1,001 to 9,000 in the first run. The second run is still
    /// going on, and has reached 20,000.
    /// </summary>
    private static readonly StoreHistory History = new StoreHistory(Created, []).Started(1, 1_000).Started(2, 9_000);

    [Theory]
    [InlineData("nothing", 0, 0, 0, true, false)]
    [InlineData("the end of the last start", Created, 1, 9_000, true, false)]
    [InlineData("a later count, and has run since", Created, 1, 9_001, true, true)]
    [InlineData("a count a minute later", Created, 1, 69_000, false, false)]
    [InlineData("a count over a minute later", Created, 1, 69_001, false, true)]
    [InlineData("the current count", Created, 2, 20_000, true, false)]
    [InlineData("a later count of the current start", Created, 2, 20_001, true, true)]
    [InlineData("an unknown start that this store has overtaken", Created, 7, 9_001, false, true)]
    [InlineData("a start before all that are listed", Created, 7, 1_000, true, false)]
    [InlineData("an earlier store", Created - 1, 7, 900_000, true, false)]
    [InlineData("a later store", Created + 1, 7, 1, false, true)]
    public void A_store_is_behind_a_witness_that_remembers(string what, long created, long start, long count, bool hasRun, bool isBehind) =>
        Assert.True(isBehind == History.IsBehind(new StorePosition(created, new StoreProgress(start, count)), hasRun, 20_000), what);

    [Fact]
    public void Starts_that_never_stored_a_count_get_rising_counts() =>
        Assert.Equal([1_001, 9_001, 9_002], History.Started(3, 9_000).Starts.Select(static start => start.Count));

    [Fact]
    public void Only_the_latest_starts_are_kept()
    {
        var history = Enumerable.Range(3, 300).Aggregate(History, static (before, id) => before.Started(id, 0));
        Assert.Equal((StoreHistory.StartsMax, 302), (history.Starts.Length, history.Starts[^1].Start));
        Assert.Equal(history.Starts.AsEnumerable(), StoreHistory.Read(history.ToBytes()).Starts);
    }

    [Fact]
    public void The_stored_bytes_are_as_documented()
    {
        var witness = new NodeId(new Guid("00000000-0000-0000-0000-0000000000ab"));
        var bytes = (new StoreHistory(3, [new StoreProgress(4, 5)]) { FoundOldBy = witness }).ToBytes();
        Assert.Equal($"{3:X16}{0xAB:X32}01{4:X16}{5:X16}", Convert.ToHexString(bytes));
        Assert.Equal(witness, StoreHistory.Read(bytes).FoundOldBy);
        Assert.Null(StoreHistory.Read(History.ToBytes()).FoundOldBy);
        Assert.Throws<MalformedDataException>(() => StoreHistory.Read(bytes.AsSpan(..^1)));
    }
}
