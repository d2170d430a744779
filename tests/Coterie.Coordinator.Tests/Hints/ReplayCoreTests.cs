using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;

namespace Coterie.Coordinator.Tests.Hints;

public sealed class ReplayCoreTests
{
    [Fact]
    public void Hints_are_sent_in_order_within_the_in_flight_window()
    {
        var core = new ReplayCore(8);
        core.Begin(Hints(5));
        Assert.Equal([0, 1], Send(core));
        core.OnReply(1, ReplyStatus.Ok);
        Assert.Equal([2], Send(core));
        Assert.False(core.IsEnded);
    }

    [Fact]
    public void The_window_grows_to_its_limit_while_the_replica_accepts_everything()
    {
        var core = new ReplayCore(8);
        var windows = new List<int>();
        for (var chunk = 0; chunk < 4; chunk++)
        {
            windows.Add(core.Window);
            Play(core, 3, static _ => ReplyStatus.Ok);
        }

        Assert.Equal([2, 4, 8, 8], windows);
    }

    [Theory]
    [InlineData(ReplyStatus.Overloaded)]
    [InlineData(ReplyStatus.Timeout)]
    [InlineData(ReplyStatus.Unreachable)]
    public void An_error_stops_the_chunk_halves_the_window_and_keeps_the_remaining_hints(ReplyStatus trouble)
    {
        var core = new ReplayCore(4);
        Play(core, 2, static _ => ReplyStatus.Ok);
        Assert.Equal(2, core.Window);
        var (end, sent) = Play(core, 10, index => index == 3 ? trouble : ReplyStatus.Ok);
        Assert.True(core.MustBackOff);
        Assert.Equal(1, core.Window);
        Assert.True(sent < 10);
        Assert.Equal(new ReplayEnd(3, 30, 3, 4), end);
    }

    [Fact]
    public void Only_hints_before_the_first_failure_are_deleted()
    {
        var core = new ReplayCore(4);
        var (end, _) = Play(core, 4, static index => index == 1 ? ReplyStatus.Failed : ReplyStatus.Ok);
        Assert.Equal(new ReplayEnd(1, 10, 1, 2), end);
        Assert.False(core.MustBackOff);
    }

    [Fact]
    public void A_hint_for_a_dropped_table_counts_as_delivered()
    {
        var (end, _) = Play(new ReplayCore(4), 3, static index => index == 1 ? ReplyStatus.Stale : ReplyStatus.Ok);
        Assert.Equal(new ReplayEnd(3, 30, 3, null), end);
    }

    [Fact]
    public void Hints_marked_to_drop_are_deleted_without_being_sent()
    {
        var core = new ReplayCore(4);
        var hints = Hints(3);
        hints[0] = hints[0] with { Drop = HintDrop.Corrupt };
        hints[2] = hints[2] with { Drop = HintDrop.Window };
        core.Begin(hints);
        Assert.Equal([1], Send(core));
        core.OnReply(1, ReplyStatus.Ok);
        Assert.Empty(Send(core));
        Assert.True(core.IsEnded);
        Assert.Equal(3, core.End(out _).Count);
    }

    [Fact]
    public void A_hint_that_keeps_failing_while_others_succeed_is_dropped()
    {
        var core = new ReplayCore(4);
        var dropped = new List<int>();
        var forgotten = new List<int>();
        for (var attempt = 0; attempt < 3; attempt++)
        {
            core.Begin(Hints(2));
            while (!core.IsEnded)
            {
                Send(core).ForEach(index => core.OnReply(index, index == 0 ? ReplyStatus.Failed : ReplyStatus.Ok));
            }

            forgotten.Add(core.End(out var refused).Count);
            dropped.Add(refused);
        }

        Assert.Equal([0, 0, 1], dropped);
        Assert.Equal([0, 0, 2], forgotten);
    }

    [Fact]
    public void No_hint_is_dropped_while_the_replica_rejects_all_of_them()
    {
        var core = new ReplayCore(4);
        for (var attempt = 0; attempt < 10; attempt++)
        {
            var (end, _) = Play(core, 2, static _ => ReplyStatus.Failed);
            Assert.Equal(0, end.Count);
            Assert.True(core.MustBackOff);
        }
    }

    /// <summary>Creates hints of ten bytes each, with positions and creation times 1, 2, and so on.</summary>
    private static ReplayHint[] Hints(int count) => [.. Enumerable.Range(1, count).Select(i => new ReplayHint((ulong)i, 10, i, null))];

    private static List<int> Send(ReplayCore core)
    {
        var sent = new List<int>();
        while (core.TryNext(out var index))
        {
            sent.Add(index);
        }

        return sent;
    }

    private static (ReplayEnd End, int Sent) Play(ReplayCore core, int count, Func<int, ReplyStatus> reply)
    {
        core.Begin(Hints(count));
        var sent = 0;
        while (!core.IsEnded)
        {
            var indexes = Send(core);
            sent += indexes.Count;
            indexes.ForEach(index => core.OnReply(index, reply(index)));
        }

        return (core.End(out _), sent);
    }
}
