namespace Coterie.Clients.Cql;

/// <summary>
/// A tool's connection to one node, which is opened on first use and again after it has broken. It repeats no request, since only the
/// caller knows whether that is safe. Thread-safe.
/// </summary>
internal sealed class NodeLink(CqlServer server) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private volatile Task<NodeClient>? _attempt;

    /// <summary>The connection, or null if none is open.</summary>
    public NodeClient? Current => _attempt is { IsCompletedSuccessfully: true, Result: { Closed.IsCompleted: false } open } ? open : null;

    /// <summary>Returns the open connection, or opens one. Concurrent callers share one attempt, and its failure.</summary>
    /// <exception cref="IOException">The node is unreachable.</exception>
    /// <exception cref="CqlErrorException">The node refused the connection or the login.</exception>
    /// <exception cref="OperationCanceledException">This caller, or the one that began the attempt, has cancelled.</exception>
    public Task<NodeClient> GetAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _attempt is { } attempt && (!attempt.IsCompleted || Current is not null)
                ? attempt.WaitAsync(cancellationToken)
                : _attempt = NodeClient.ConnectAsync(server, cancellationToken);
        }
    }

    /// <summary>Closes the connection, so that the next use opens another. A running attempt is closed when it ends.</summary>
    public Task CloseAsync()
    {
        Task<NodeClient>? attempt;
        lock (_gate)
        {
            (attempt, _attempt) = (_attempt, null);
        }

        var closing = attempt is null ? Task.CompletedTask : CloseAsync(attempt);
        return attempt is { IsCompleted: true } ? closing : Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => new(CloseAsync());

    private static async Task CloseAsync(Task<NodeClient> attempt)
    {
        await Task.WhenAny(attempt);
        if (attempt.IsCompletedSuccessfully)
        {
            await attempt.Result.DisposeAsync();
        }
    }
}
