using System.Runtime.CompilerServices;

namespace Coterie.Clients.Events;

/// <summary>A place in the queue of one client's writes to one stream. Disposing it lets the next write begin.</summary>
/// <remarks>The queue only saves conflicts. Every write is still conditional, so it is safe if two overlap.</remarks>
internal sealed class StreamTurn : IDisposable
{
    /// <summary>For each client, the last turn of each stream that is being written. Access locks the dictionary.</summary>
    private static readonly ConditionalWeakTable<CoterieClient, Dictionary<(string Table, string Stream), StreamTurn>> Queues = [];

    private readonly TaskCompletionSource<long?> _ended = new();
    private readonly Dictionary<(string Table, string Stream), StreamTurn> _last;
    private readonly (string Table, string Stream) _key;

    private StreamTurn(CoterieClient db, string table, string stream) => (_last, _key) = (Queues.GetValue(db, _ => []), (table, stream));

    /// <summary>The stream's version after the previous write in the queue, which saves the next one a read; null if unknown.</summary>
    public long? Version { get; set; }

    /// <exception cref="NotAppliedException">The earlier writes have not ended within the timeout.</exception>
    public static async Task<StreamTurn> TakeAsync(
        CoterieClient db, string table, string stream, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var turn = new StreamTurn(db, table, stream);
        var previous = turn.Enqueue();
        try
        {
            turn.Version = await previous.WaitAsync(timeout, db.Runner.Topology.Environment.Time, cancellationToken);
            return turn;
        }
        catch (Exception e)
        {
            _ = turn.PassAfterAsync(previous);
            cancellationToken.ThrowIfCancellationRequested();
            throw new NotAppliedException($"Nothing was applied: this client's earlier writes to {stream} took until the timeout", e);
        }
    }

    public void Dispose()
    {
        lock (_last)
        {
            if (_last.GetValueOrDefault(_key) == this)
            {
                _last.Remove(_key);
            }
        }

        _ended.TrySetResult(Version);
    }

    /// <returns>A task that completes when the previous turn ends.</returns>
    private Task<long?> Enqueue()
    {
        lock (_last)
        {
            var previous = _last.GetValueOrDefault(_key);
            _last[_key] = this;
            return previous?._ended.Task ?? Task.FromResult<long?>(null);
        }
    }

    private async Task PassAfterAsync(Task<long?> previous)
    {
        Version = await previous;
        Dispose();
    }
}
