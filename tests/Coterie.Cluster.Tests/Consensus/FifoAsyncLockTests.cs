using Coterie.Cluster.Consensus;

namespace Coterie.Cluster.Tests.Consensus;

public sealed class FifoAsyncLockTests
{
    [Fact]
    public void Waiters_enter_one_at_a_time_in_arrival_order()
    {
        var gate = new FifoAsyncLock();
        Assert.True(gate.EnterAsync(CancellationToken.None).IsCompletedSuccessfully);
        var (second, third) = (gate.EnterAsync(CancellationToken.None), gate.EnterAsync(CancellationToken.None));
        Assert.False(second.IsCompleted || third.IsCompleted);
        gate.Leave();
        AssertEntered(second);
        Assert.False(third.IsCompleted);
        gate.Leave();
        AssertEntered(third);
        gate.Leave();
        Assert.True(gate.EnterAsync(CancellationToken.None).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_cancelled_waiter_is_skipped()
    {
        var gate = new FifoAsyncLock();
        using var givingUp = new CancellationTokenSource();
        await gate.EnterAsync(CancellationToken.None);
        var (second, third) = (gate.EnterAsync(givingUp.Token), gate.EnterAsync(CancellationToken.None));
        givingUp.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        gate.Leave();
        AssertEntered(third);
    }

    [Fact]
    public async Task An_already_cancelled_caller_does_not_take_the_lock()
    {
        var gate = new FifoAsyncLock();
        using var givenUp = new CancellationTokenSource();
        givenUp.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gate.EnterAsync(givenUp.Token));
        Assert.True(gate.EnterAsync(CancellationToken.None).IsCompletedSuccessfully);
    }

    private static void AssertEntered(Task waiting) => Assert.True(waiting.Wait(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
}
