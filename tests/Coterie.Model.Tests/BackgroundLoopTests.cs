using Microsoft.Extensions.Time.Testing;

namespace Coterie.Model.Tests;

public sealed class BackgroundLoopTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<Exception> _failures = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_loop_that_throws_is_reported_and_starts_again_after_a_pause(bool isCancellationOfSomethingElse)
    {
        Exception failure = isCancellationOfSomethingElse ? new OperationCanceledException() : new InvalidOperationException();
        await using var loop = new FailsOnce(failure);

        loop.Start(_time, _failures.Add);
        _time.Advance(BackgroundLoop.RestartPause / 2);
        Assert.Equal([failure], _failures);
        Assert.False(loop.Restarted.IsCompleted);

        _time.Advance(BackgroundLoop.RestartPause / 2);
        await loop.Restarted.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_loop_that_is_stopped_in_its_pause_ends_without_another_failure()
    {
        var loop = new FailsOnce(new InvalidOperationException());
        loop.Start(_time, _failures.Add);

        await loop.DisposeAsync();

        Assert.Single(_failures);
        Assert.False(loop.Restarted.IsCompleted);
    }

    private sealed class FailsOnce(Exception failure) : BackgroundLoop
    {
        private readonly TaskCompletionSource _restarted = new();
        private int _runs;

        public Task Restarted => _restarted.Task;

        protected override Task RunAsync()
        {
            if (_runs++ == 0)
            {
                throw failure;
            }

            _restarted.SetResult();
            return new TaskCompletionSource().Task.WaitAsync(Stopping);
        }
    }
}
