using Coterie.Tools.Histories;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Tests.Workloads;

public sealed class RegisterBookTests
{
    private readonly RegisterModel _book = new();
    private long _number;

    [Fact]
    public void A_register_has_one_write_in_flight_which_expects_the_last_value()
    {
        var first = Next();
        var meanwhile = Next();
        Assert.Equal((0, RegisterCall.Nothing, 1, RegisterCall.Nothing), (first.Register, first.Expected, meanwhile.Register, meanwhile.Expected));

        End(first);
        var second = Next();

        Assert.Equal((0, first.Value), (second.Register, second.Expected));
        Assert.Equal(2, _book.Count);
    }

    [Fact]
    public void The_last_value_confirms_its_whole_chain_of_writes()
    {
        var last = Done(3);

        Assert.True(Check(last.Value).IsRight);
    }

    [Fact]
    public void The_last_write_is_lost_if_the_previous_value_is_read() =>
        Assert.Equal(["register 0: 3 instead of 2"], Check(Done(3).Expected).Lost);

    [Fact]
    public void A_write_is_lost_if_a_later_write_replaced_the_same_value()
    {
        var first = Done(1);
        var lost = Next();
        End(lost);

        // The cluster reports the value from before the lost write as current, and accepts the next write on top of it.
        var refused = Next();
        _book.Ended(refused, LabOutcome.Failed, first.Value);
        var last = Next();
        End(last);

        Assert.Equal(first.Value, last.Expected);
        Assert.Equal([$"register 0: {lost.Value} instead of {first.Value}"], Check(last.Value).Lost);
    }

    [Fact]
    public void An_empty_register_has_lost_all_its_writes()
    {
        Done(2);

        Assert.Equal(2, Check(RegisterCall.Nothing).Lost.Count);
    }

    [Theory]
    [InlineData(LabOutcome.Unknown, true, 1, 0)]
    [InlineData(LabOutcome.Unknown, false, 0, 0)]
    [InlineData(LabOutcome.Failed, true, 0, 1)]
    [InlineData(LabOutcome.Failed, false, 0, 0)]
    public void An_unacknowledged_write_may_have_been_applied_unless_it_definitely_failed(LabOutcome outcome, bool isDone, int unknownFound, int failedFound)
    {
        var before = Done(1);
        var write = Next();
        var there = isDone ? write.Value : before.Value;
        _book.Ended(write, outcome, there);
        var last = Next();
        End(last);

        var findings = Check(last.Value);
        Assert.Equal((unknownFound, failedFound), (findings.UnknownFound, findings.FailedFound));
        Assert.Empty(findings.Lost.Concat(findings.Returned));
    }

    [Fact]
    public void A_register_with_an_unknown_value_is_not_written_again()
    {
        _book.Ended(Next(), LabOutcome.Unknown, null);

        Assert.Equal(1, Next().Register);
    }

    [Fact]
    public void A_value_that_was_never_written_is_reported()
    {
        Done(1);

        Assert.Equal(["register 0: 99, which nobody wrote there"], Check(99).Returned);
    }

    [Fact]
    public void An_unreadable_register_counts_each_acknowledged_write_as_unread()
    {
        Done(2);
        _book.Ended(Next(), LabOutcome.Unknown, null);
        var findings = new LabFindings();
        _book.CheckUnread(0, findings);

        Assert.Equal(2, findings.Unread);
    }

    private RegisterWrite Next() => _book.Next(_number++);

    private void End(RegisterWrite write) => _book.Ended(write, LabOutcome.Acknowledged, write.Value);

    /// <summary>Makes <paramref name="count"/> acknowledged writes to the first register and returns the last.</summary>
    private RegisterWrite Done(int count)
    {
        RegisterWrite? last = null;
        for (var i = 0; i < count; i++)
        {
            End(last = Next());
        }

        return last!;
    }

    private LabFindings Check(long there)
    {
        var findings = new LabFindings();
        _book.Check(0, there, findings);
        return findings;
    }
}
