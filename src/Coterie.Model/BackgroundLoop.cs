using Coterie.Model.Threading;

namespace Coterie.Model;

/// <summary>A supervised background task that runs from <see cref="Start"/> until it is disposed.</summary>
/// <remarks>
/// A loop that throws is reported and restarted after a pause. Otherwise the node would look healthy but might, for example, never move a
/// range again. Stopping the node instead would stop every node in turn, since all run the same loops on the same metadata.
/// </remarks>
public abstract class BackgroundLoop : IAsyncDisposable
{
    public static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;
    private WakeUp? _wakeUp;

    protected BackgroundLoop() => Stopping = _stopping.Token;

    /// <summary>Cancelled when the loop must stop.</summary>
    protected CancellationToken Stopping { get; }

    /// <summary>Starts the loop on the caller's scheduler.</summary>
    /// <param name="failed">Called each time that the loop throws.</param>
    public void Start(TimeProvider time, Action<Exception> failed)
    {
        _wakeUp = new WakeUp(time);
        _running = SuperviseAsync(time, failed);
    }

    /// <summary>Ends the loop's current or next <see cref="WaitAsync"/>.</summary>
    public void Signal() => _wakeUp?.Signal();

    /// <summary>Cancels the loop and waits for it to end.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        Signal();
        await _running;
        _wakeUp?.Dispose();
        _stopping.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Runs the whole loop, until it finishes or <see cref="Stopping"/> is cancelled.</summary>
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
