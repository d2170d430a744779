using Coterie.Tools.Histories;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Tests.Workloads;

public sealed class RegisterBookTests
{
    private readonly RegisterModel _book = new();
    private long _number;

    [Fact]
    public void A_register_is_written_by_one_at_a_time_and_expects_what_was_written_last()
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
    public void All_that_the_last_value_leads_back_to_is_there()
    {
        var last = Done(3);

        Assert.True(Check(last.Value).IsRight);
    }

    [Fact]
    public void The_last_write_is_lost_if_the_one_before_it_is_there() =>
        Assert.Equal(["register 0: 3 instead of 2"], Check(Done(3).Expected).Lost);

    [Fact]
    public void A_write_is_lost_if_another_came_in_the_place_of_what_it_had_replaced()
    {
        var first = Done(1);
        var lost = Next();
        End(lost);

        // The cluster says that what the lost one has replaced is still there, and takes the next one after it.
        var refused = Next();
        _book.Ended(refused, LabOutcome.Failed, first.Value);
        var last = Next();
        End(last);

        Assert.Equal(first.Value, last.Expected);
        Assert.Equal([$"register 0: {lost.Value} instead of {first.Value}"], Check(last.Value).Lost);
    }

    [Fact]
    public void A_register_that_holds_nothing_has_lost_all()
    {
        Done(2);

        Assert.Equal(2, Check(RegisterCall.Nothing).Lost.Count);
    }

    [Theory]
    [InlineData(LabOutcome.Unknown, true, 1, 0)]
    [InlineData(LabOutcome.Unknown, false, 0, 0)]
    [InlineData(LabOutcome.Failed, true, 0, 1)]
    [InlineData(LabOutcome.Failed, false, 0, 0)]
    public void A_write_that_was_not_acknowledged_may_be_there_unless_it_was_said_not_to_be_done(LabOutcome outcome, bool isDone, int unknownFound, int failedFound)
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
    public void A_register_of_which_nobody_knows_the_value_is_left_alone()
    {
        _book.Ended(Next(), LabOutcome.Unknown, null);

        Assert.Equal(1, Next().Register);
    }

    [Fact]
    public void A_value_that_nobody_has_written_there_must_not_be_there()
    {
        Done(1);

        Assert.Equal(["register 0: 99, which nobody wrote there"], Check(99).Returned);
    }

    [Fact]
    public void What_cannot_be_read_counts_for_each_write_that_was_acknowledged()
    {
        Done(2);
        _book.Ended(Next(), LabOutcome.Unknown, null);
        var findings = new LabFindings();
        _book.CheckUnread(0, findings);

        Assert.Equal(2, findings.Unread);
    }

    private RegisterWrite Next() => _book.Next(_number++);

    private void End(RegisterWrite write) => _book.Ended(write, LabOutcome.Acknowledged, write.Value);

    /// <summary>So many acknowledged writes of the first register, one after another; the last of them.</summary>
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
