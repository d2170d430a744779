using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Tests.Workloads;

public sealed class CartBookTests
{
    private readonly CartModel _book = new();
    private long _number;

    [Fact]
    public void Items_in_their_acknowledged_state_pass_the_check()
    {
        var kept = Put();
        var taken = Put();
        End(taken, count: null);

        Assert.True(Check(kept, isInSet: true, count: kept.Count).IsRight);
        Assert.True(Check(taken, isInSet: false, count: null).IsRight);
    }

    [Fact]
    public void An_item_that_is_gone_is_lost()
    {
        Assert.Contains("not in the set, none in the map; should be 1", Assert.Single(Check(Put(), isInSet: false, count: null).Lost), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, 1)]
    public void An_item_in_only_the_set_or_only_the_map_is_lost(bool isInSet, int? count) => Assert.Single(Check(Put(), isInSet, count).Lost);

    [Fact]
    public void An_outdated_count_is_a_lost_write()
    {
        var item = Put();
        End(item, count: 5);

        Assert.Single(Check(item, isInSet: true, count: 1).Lost);
        Assert.True(Check(item, isInSet: true, count: 5).IsRight);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, null)]
    [InlineData(false, 1)]
    public void A_removed_item_that_is_present_is_reported_as_resurrected(bool isInSet, int? count)
    {
        var item = Put();
        End(item, count: null);

        Assert.Single(Check(item, isInSet, count).Returned);
    }

    [Fact]
    public void An_item_that_was_never_added_is_reported()
    {
        var findings = new LabFindings();
        _book.Check(7, new HashSet<string> { "x" }, new Dictionary<string, int> { ["x"] = 1 }, findings);

        Assert.Equal(["user 7: x, which nobody added"], findings.Returned);
    }

    [Theory]
    [InlineData(LabOutcome.Unknown, true, 1, 0)]
    [InlineData(LabOutcome.Unknown, false, 0, 0)]
    [InlineData(LabOutcome.Failed, true, 0, 1)]
    public void An_unacknowledged_step_may_have_been_applied_unless_it_definitely_failed(LabOutcome outcome, bool isDone, int unknownFound, int failedFound)
    {
        var item = Put();
        _book.Ended(new CartStep(item, null), new LabAnswer(outcome, "x"));

        var findings = Check(item, isInSet: !isDone, isDone ? null : 1);
        Assert.Equal((unknownFound, failedFound), (findings.UnknownFound, findings.FailedFound));
        Assert.Empty(findings.Lost.Concat(findings.Returned));
    }

    [Fact]
    public void A_step_with_an_unknown_outcome_allows_only_the_old_or_the_new_state()
    {
        var item = Put();
        _book.Ended(new CartStep(item, 9), new LabAnswer(LabOutcome.Unknown, "x"));

        Assert.Single(Check(item, isInSet: true, count: 4).Lost);
        Assert.Single(Check(item, isInSet: false, count: null).Lost);
    }

    [Theory]
    [InlineData(LabOutcome.Unknown, false)]
    [InlineData(LabOutcome.Acknowledged, true)]
    public void An_item_is_not_reused_while_an_unanswered_step_may_still_apply(LabOutcome outcome, bool wasTriedWithoutAnswer)
    {
        var left = _book.Next(_number++);
        _book.Ended(left, new LabAnswer(outcome, null, null, wasTriedWithoutAnswer));

        // All other items are reused many times.
        var used = new Dictionary<CartItem, int>();
        for (var i = 0; i < 10_000; i++)
        {
            var step = _book.Next(_number++);
            used[step.Item] = used.GetValueOrDefault(step.Item) + 1;
            _book.Ended(step, new LabAnswer(LabOutcome.Acknowledged, null));
        }

        Assert.DoesNotContain(left.Item, used.Keys);
        Assert.True(used.Values.Average() > 20, $"{used.Count} items");
    }

    [Fact]
    public void Steps_add_change_and_remove_items_and_never_overlap_on_one_item()
    {
        var inFlight = new Queue<CartStep>();
        var (put, changed, taken) = (0, 0, 0);
        for (var i = 0; i < 20_000; i++)
        {
            var step = _book.Next(_number++);
            Assert.DoesNotContain(inFlight, other => other.Item == step.Item);
            (put, changed, taken) = (step.Item.Count, step.Count) switch
            {
                (null, not null) => (put + 1, changed, taken),
                (not null, not null) => (put, changed + 1, taken),
                (not null, null) => (put, changed, taken + 1),
                _ => throw new InvalidOperationException("what is not there is not taken out"),
            };
            inFlight.Enqueue(step);
            if (inFlight.Count > 50)
            {
                _book.Ended(inFlight.Dequeue(), new LabAnswer(LabOutcome.Acknowledged, null));
            }
        }

        Assert.All([put, changed, taken], count => Assert.InRange(count, 5_000, 9_000));
    }

    /// <summary>Adds a new item with a count of one.</summary>
    private CartItem Put()
    {
        var item = _book.Next(_number++).Item;
        End(item, count: 1);
        return item;
    }

    private void End(CartItem item, int? count) => _book.Ended(new CartStep(item, count), new LabAnswer(LabOutcome.Acknowledged, null));

    private LabFindings Check(CartItem item, bool isInSet, int? count)
    {
        var findings = new LabFindings();
        _book.Check(
            item.User,
            isInSet ? new HashSet<string> { item.Name } : new HashSet<string>(),
            count is { } many ? new Dictionary<string, int> { [item.Name] = many } : [],
            findings);
        return findings;
    }
}
