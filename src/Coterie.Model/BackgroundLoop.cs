using Coterie.Model.Threading;

namespace Coterie.Model;

/// <summary>Something that is done again and again beside everything else, from <see cref="Start"/> until it is disposed of.</summary>
/// <remarks>
/// A loop that throws is reported and starts again after a pause. Without it the node would look healthy and, say, never move a range again. Stopping the node
/// instead would stop all nodes in turn, since they run the same loops on the same metadata.
/// </remarks>
public abstract class BackgroundLoop : IAsyncDisposable
{
    public static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;
    private WakeUp? _wakeUp;

    protected BackgroundLoop() => Stopping = _stopping.Token;

    /// <summary>Cancelled when it is to end.</summary>
    protected CancellationToken Stopping { get; }

    /// <summary>On the caller's scheduler.</summary>
    /// <param name="failed">Called each time that the loop throws.</param>
    public void Start(TimeProvider time, Action<Exception> failed)
    {
        _wakeUp = new WakeUp(time);
        _running = SuperviseAsync(time, failed);
    }

    /// <summary>Ends the loop's current or next <see cref="WaitAsync"/>.</summary>
    public void Signal() => _wakeUp?.Signal();

    /// <summary>Completes when it has ended.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        Signal();
        await _running;
        _wakeUp?.Dispose();
        _stopping.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>All of it: ends by itself, or when <see cref="Stopping"/> throws.</summary>
    protected abstract Task RunAsync();

    /// <summary>Waits for <see cref="Signal"/>, the end of the loop, or the timeout if there is one.</summary>
    protected Task WaitAsync(TimeSpan? timeout) => _wakeUp!.WaitAsync(timeout);

    private async Task SuperviseAsync(TimeProvider time, Action<Exception> failed)
    {
        for (var pause = TimeSpan.Zero; ; pause = RestartPause)
        {
            try
            {
                await Task.Delay(pause, time, Stopping);
                await RunAsync();
                return;
            }
            catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                failed(exception);
            }
        }
    }
}
