using Coterie.Model.Threading;
using Coterie.Node.Runtime;

namespace Coterie.Server.Tests;

public sealed class WatchdogTests
{
    [Fact]
    public void A_stuck_loop_is_reported_after_a_minute_and_requires_a_restart_after_three()
    {
        ProgressMark stuck = new("the stuck loop"), busy = new("the busy loop"), resting = new("the resting loop");
        var watchdog = new Watchdog(() => [stuck, busy, resting]);
        stuck.Step();
        resting.Step();
        resting.Rest();

        LookFor(seconds: 60);
        Assert.Null(watchdog.Problem);
        LookFor(seconds: 5);
        Assert.Equal(("no progress for over a minute in: the stuck loop", false), (watchdog.Problem, watchdog.NeedsRestart));
        LookFor(seconds: 120);
        Assert.True(watchdog.NeedsRestart);
        stuck.Step();
        LookFor(seconds: 5);
        Assert.Equal((null, false), (watchdog.Problem, watchdog.NeedsRestart));

        void LookFor(int seconds)
        {
            for (var i = 0; i < seconds / Watchdog.Interval.TotalSeconds; i++)
            {
                busy.Step();
                watchdog.CheckProgress();
            }
        }
    }

    [Fact]
    public void A_lock_that_is_never_released_is_named()
    {
        var gate = new TrackedLock("Forgetful.cs", "_gate");
        var watchdog = new Watchdog(static () => TrackedLock.LongWaits);
        var waiter = new Thread(() => gate.Enter().Dispose());
        using (gate.Enter())
        {
            waiter.Start();
            Assert.True(SpinWait.SpinUntil(
                () =>
                {
                    watchdog.CheckProgress();
                    return watchdog.Problem?.Contains("waits for the lock Forgetful._gate", StringComparison.Ordinal) == true;
                },
                TimeSpan.FromMinutes(1)));
        }

        waiter.Join();
        Assert.DoesNotContain(TrackedLock.LongWaits, static wait => wait.Name.Contains("Forgetful", StringComparison.Ordinal));
    }
}
