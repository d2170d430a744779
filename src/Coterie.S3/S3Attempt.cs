using Coterie.Host.ObjectStores;

namespace Coterie.S3;

/// <summary>One attempt at a request. Its token is cancelled when it stalls, or when the caller cancels.</summary>
internal sealed class S3Attempt : IDisposable
{
    private static readonly AsyncLocal<S3Attempt?> Ambient = new();

    private readonly CancellationTokenSource _cancellation;
    private readonly CancellationTokenRegistration _caller;
    private readonly TimeSpan _stallTimeout;

    public S3Attempt(S3Options options, CancellationToken cancellationToken)
    {
        _stallTimeout = options.StallTimeout;
        _cancellation = new CancellationTokenSource(_stallTimeout, options.Time);
        _caller = cancellationToken.Register(_cancellation.Cancel);
        Token = _cancellation.Token;
        Ambient.Value = this;
    }

    /// <summary>
    /// The attempt of the current asynchronous flow. It is ambient because the SDK passes no state from a request to its HTTP handler.
    /// </summary>
    public static S3Attempt? Current => Ambient.Value;

    public CancellationToken Token { get; }

    /// <summary>Called with the number of the body's bytes that were sent so far.</summary>
    public Action<long>? Sent { get; init; }

    /// <summary>The region that the server has named as the bucket's in a refusal, or null.</summary>
    public string? BucketRegion { get; set; }

    /// <summary>Restarts the timeout.</summary>
    public void Progress() => _cancellation.CancelAfter(_stallTimeout);

    /// <summary>
    /// Suspends the timeout during a wait that the server has not caused, such as for the upload rate, and then restarts it.
    /// </summary>
    public async Task SuspendAsync(Task wait)
    {
        _cancellation.CancelAfter(Timeout.InfiniteTimeSpan);
        await wait;
        Progress();
    }

    public void Dispose()
    {
        _caller.Dispose();
        _cancellation.Dispose();
    }
}
