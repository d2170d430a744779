using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Server.Cql.Connections;

/// <summary>
/// Accepts and tracks client connections, and drops those that miss the handshake deadline or do not read their responses. One scan per
/// second checks them all, so ten thousand idle connections need only one timer.
/// </summary>
internal sealed class CqlListener(ConnectionServices services, ListenerOptions options) : IAsyncDisposable
{
    private readonly TrackedLock _gate = new();
    private readonly SortedDictionary<long, CqlConnection> _connections = [];
    private readonly CancellationTokenSource _stopping = new();
    private IAsyncDisposable? _listening;
    private Task _sweeping = Task.CompletedTask;
    private TaskCompletionSource? _empty;
    private long _nextId;
    private bool _isStopping;

    /// <exception cref="IOException">The address cannot be bound.</exception>
    public async Task StartAsync(INetwork network, IPEndPoint address, CancellationToken cancellationToken)
    {
        _listening = await network.ListenAsync(address, ServeAsync, cancellationToken);
        _sweeping = SweepAsync();
        services.Log.Listening(address);
    }

    /// <summary>A snapshot of the open connections.</summary>
    public IReadOnlyList<CqlConnection> Connections => Snapshot();

    /// <summary>Sends an event frame to every connection that registered for its type.</summary>
    public void Publish(Server.Cql.Messages.EventTypes type, ReadOnlySpan<byte> frame)
    {
        var own = frame.ToArray();
        using (_gate.Enter())
        {
            foreach (var connection in _connections.Values)
            {
                if ((connection.Session.Events & type) != 0)
                {
                    own[0] = (byte)(connection.Session.Version | Protocol.ProtocolVersions.ResponseBit);
                    connection.Push(own);
                }
            }
        }
    }

    /// <summary>Stops accepting clients, waits up to the drain timeout for requests in flight, then aborts the rest.</summary>
    public async ValueTask DisposeAsync()
    {
        using (_gate.Enter())
        {
            if (_isStopping)
            {
                return;
            }

            _isStopping = true;
        }

        var empty = StoppedAsync();
        try
        {
            await empty.WaitAsync(options.DrainTimeout, services.Time);
        }
        catch (TimeoutException)
        {
            AbortAll();
        }

        _stopping.Cancel();
        await _sweeping;
        if (_listening is not null)
        {
            await _listening.DisposeAsync();
        }

        _stopping.Dispose();
    }

    private async Task ServeAsync(INetworkConnection transport)
    {
        var connection = new CqlConnection(transport, services);
        if (!TryAdd(connection, out var id))
        {
            transport.Abort();
            await transport.DisposeAsync();
            return;
        }

        services.Counters.ConnectionsOpen.Increment();
        try
        {
            await connection.RunAsync();
        }
        finally
        {
            services.Counters.ConnectionsOpen.Decrement();
            Remove(id);
        }
    }

    private bool TryAdd(CqlConnection connection, out long id)
    {
        int count;
        using (_gate.Enter())
        {
            id = _nextId++;
            count = _connections.Count;
            if (!_isStopping && count < options.ConnectionsMax)
            {
                _connections.Add(id, connection);
                return true;
            }
        }

        services.Counters.ConnectionsRefused.Increment();
        if (count >= options.ConnectionsMax)
        {
            services.Log.TooManyConnections(connection.RemoteEndPoint, count);
        }

        return false;
    }

    private void Remove(long id)
    {
        TaskCompletionSource? empty = null;
        using (_gate.Enter())
        {
            _connections.Remove(id);
            if (_connections.Count == 0)
            {
                empty = _empty;
            }
        }

        empty?.TrySetResult();
    }

    /// <summary>Wraps the task in an async method, because calling <c>WaitAsync</c> on the task directly would continue on the thread pool.</summary>
    private async Task StoppedAsync() => await StopConnections();

    private Task StopConnections()
    {
        CqlConnection[] open;
        using (_gate.Enter())
        {
            open = [.. _connections.Values];
            if (open.Length == 0)
            {
                return Task.CompletedTask;
            }

            _empty = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        foreach (var connection in open)
        {
            connection.Stop();
        }

        return _empty.Task;
    }

    private void AbortAll()
    {
        foreach (var connection in Snapshot())
        {
            connection.Abort();
        }
    }

    private CqlConnection[] Snapshot()
    {
        using (_gate.Enter())
        {
            return [.. _connections.Values];
        }
    }

    private async Task SweepAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(services.Time.UntilNext(options.SweepPeriod), services.Time, _stopping.Token);
                foreach (var connection in Snapshot())
                {
                    Sweep(connection);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The listener is stopping.
        }
    }

    private void Sweep(CqlConnection connection)
    {
        if (connection.IsDropped)
        {
            return;
        }

        if (!connection.Session.IsReady && services.Time.GetElapsedTime(connection.OpenedAt) >= options.HandshakeDeadline)
        {
            services.Log.DidNotBegin(connection.RemoteEndPoint, options.HandshakeDeadline);
        }
        else if (connection.StalledFor >= options.UnreadDeadline)
        {
            services.Log.ClientDoesNotRead(connection.RemoteEndPoint);
        }
        else if (connection.ArrivingFor >= options.FrameDeadline)
        {
            services.Log.FrameDoesNotArrive(connection.RemoteEndPoint, options.FrameDeadline);
        }
        else
        {
            return;
        }

        connection.Drop();
    }
}

/// <summary>The timeouts and connection limit of a node's CQL listener.</summary>
public sealed record ListenerOptions
{
    public int ConnectionsMax { get; init; } = Limits.CqlConnectionsMax;

    /// <summary>The longest time allowed from accepting a connection to sending READY.</summary>
    public TimeSpan HandshakeDeadline { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a flush may wait for a client that does not read.</summary>
    public TimeSpan UnreadDeadline { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a large frame may take to arrive. It holds shared memory in the meantime.</summary>
    public TimeSpan FrameDeadline { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long shutdown waits for requests in flight. It is longer than the slowest request.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(12);

    public TimeSpan SweepPeriod { get; init; } = TimeSpan.FromSeconds(1);
}
