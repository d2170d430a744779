using Coterie.Clients.Cql;
using Coterie.Model.Time;

namespace Coterie.Cli.Migrate.Links;

/// <summary>Retries requests while a server is busy, slow or briefly down. Every request of a migration is idempotent.</summary>
internal sealed class Retries(TimeProvider time)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(60);
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(10));

    private long _count;

    public long Count => Interlocked.Read(ref _count);

    /// <param name="attempt">Makes one attempt, given the number of failures so far and a token that cancels it on timeout.</param>
    /// <exception cref="IOException">The request still failed after two minutes.</exception>
    /// <exception cref="CqlErrorException">The server returned an error that retrying does not resolve.</exception>
    public async Task<T> RunAsync<T>(Func<int, CancellationToken, Task<T>> attempt, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        for (var failures = 0; ; failures++)
        {
            using var late = new CancellationTokenSource(AnswerTimeout, time);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
            try
            {
                return await attempt(failures, end.Token);
            }
            catch (Exception e) when (IsTransient(e) || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                if (time.GetElapsedTime(started) > MaxWait)
                {
                    // ReadFailure and higher codes concern this request, not the server: too many tombstones, for example.
                    if (e is CqlErrorException { Code: >= 0x1300 })
                    {
                        throw;
                    }

                    throw new IOException($"Still refused after {MaxWait.TotalMinutes:0} minutes of trying: {e.Message}", e);
                }
            }

            Interlocked.Increment(ref _count);
            await Task.Delay(Backoff.After(failures), time, cancellationToken);
        }
    }

    /// <summary>Whether an error is transient: the server is overloaded, starting, unavailable or slow. Other errors would recur.</summary>
    public static bool IsTransient(Exception exception) =>
        exception is IOException and not CredentialsNeededException or CqlErrorException { Code: 0x0000 or >= 0x1000 and < 0x2000 };
}
