using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

[Quick]
public sealed class ItemCheckerTests
{
    private const string NoOrder = "no order of the operations";

    [Fact]
    public void Writes_that_overlap_may_come_in_either_order() =>
        Assert.Null(Check(Write(1, 0, 5, Put(0)), Write(2, 1, 4, Append(0)), Read(6, 7, " 1")));

    [Fact]
    public void An_old_item_is_rejected() =>
        Assert.Contains(NoOrder, Check(Write(1, 0, 1, Put(0)), Write(2, 2, 3, Put(0)), Read(4, 5, " 1")), StringComparison.Ordinal);

    [Fact]
    public void Half_a_transaction_is_rejected() =>
        Assert.Contains(NoOrder, Check(Write(1, 0, null, Put(0), Put(1)), Read(1, 2, " 1", "")), StringComparison.Ordinal);

    [Fact]
    public void Transactions_in_opposite_orders_are_rejected() =>
        Assert.Contains(NoOrder, Check(Write(1, 0, 3, Append(0), Append(1)), Write(2, 0, 3, Append(0), Append(1)), Read(4, 5, " 1 2", " 2 1")), StringComparison.Ordinal);

    [Fact]
    public void Two_writes_under_the_same_condition_are_rejected() =>
        Assert.Contains(NoOrder, Check(Write(1, 0, 3, Put(0) with { Last = 0 }), Write(2, 0, 3, Put(0) with { Last = 0 })), StringComparison.Ordinal);

    [Fact]
    public void A_write_that_counts_twice_is_rejected() =>
        Assert.Contains("counted twice", Check(Write(1, 0, 1, Append(0)), Read(2, 3, " 1 1")), StringComparison.Ordinal);

    [Fact]
    public void A_value_that_was_never_written_is_rejected() => Assert.Contains("nobody wrote", Check(Read(0, 1, " 1")), StringComparison.Ordinal);

    [Fact]
    public void A_deletion_with_an_unknown_outcome_may_come_late_but_only_once()
    {
        ItemOperation[] once = [Write(1, 0, null, new ItemStep(0, ItemEffect.Delete)), Write(2, 1, 2, Put(0)), Read(3, 4, " 2"), Read(5, 6, "")];
        Assert.Null(Check(once));
        Assert.Contains(NoOrder, Check([.. once, Write(3, 7, 8, Put(0)), Read(9, 10, "")]), StringComparison.Ordinal);
    }

    private static string? Check(params ItemOperation[] history) => ItemChecker.Check(history, keys: 2);

    private static ItemStep Put(int key) => new(key, ItemEffect.Put);

    private static ItemStep Append(int key) => new(key, ItemEffect.Append);

    private static ItemOperation Write(int id, long invoked, long? ended, params ItemStep[] steps) => new(id, "write", new TimeSpan(invoked), ended is { } at ? new TimeSpan(at) : null, steps);

    private static ItemOperation Read(long invoked, long ended, params string[] trails) =>
        new(0, "read", new TimeSpan(invoked), new TimeSpan(ended), [.. trails.Select(static (trail, key) => new ItemStep(key, ItemEffect.None) { Seen = trail })]);
}
