using System.Net;
using Coterie.Clients.Connections;
using Coterie.Clients.Cql;
using Coterie.Clients.Requests;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Protocol;

namespace Coterie.Clients.Nodes;

/// <summary>One node and the client's connection to it, which it watches with heartbeats and reopens with back-off.</summary>
/// <remarks>
/// A request has no timer of its own. A slow request is left to run while its node answers heartbeats; a silent node loses its connection,
/// which ends all its requests. Silence is counted in ticks, so a pause of the client's own process does not count against the node.
/// </remarks>
internal sealed class ClusterNode(IPEndPoint address, Topology topology)
{
    private const int HeartbeatAfterTicks = 3;
    private const int SuspectAfterTicks = 6;
    private const int IdleHeartbeatAfterTicks = 300;
    private const int BackOffTicksMax = 50;
    private const int AvoidedTicks = 10;

    /// <summary>A heartbeat and its answer each wait in the thread pool's queue, which takes seconds if the pool is starved.</summary>
    private const int HeartbeatPasses = 5;

    private readonly Lock _lock = new();
    private readonly Slowness _slowness = new();
    private Task _connecting = Task.CompletedTask;
    private volatile Connection? _connection;
    private volatile Connection? _withKeyspace;
    private volatile IdentityRow? _identity;
    private volatile bool _isClosed;
    private volatile int _ticksToWait;
    private volatile int _ticksToAvoid;
    private int _failures;
    private int _silentTicks;
    private int _silentPasses;
    private int _idleTicks;

    public IPEndPoint Address => address;

    /// <summary>The member that answered on the latest connection. Null if there has been none.</summary>
    public Guid? HostId => _identity?.HostId;

    /// <summary>Null while the node is not connected.</summary>
    public Connection? Connection => _connection is { Failure: null } open ? open : null;

    /// <summary>Whether a heartbeat is overdue, or the node has just refused a request. New requests then prefer other nodes.</summary>
    public bool IsSuspect => _silentTicks >= SuspectAfterTicks || _ticksToAvoid > 0;

    public bool IsInOwnRack { get; set; }

    /// <summary>Whether requests prefer this node: it is in the client's rack, and has not been slow lately.</summary>
    public bool IsNear => IsInOwnRack && !_slowness.IsSlow;

    /// <summary>Whether the node is connected, and no heartbeat is overdue.</summary>
    public bool IsAnswering => Connection is not null && _silentPasses < HeartbeatPasses;

    /// <summary>Why the last attempt to connect failed.</summary>
    public Exception? Problem { get; private set; }

    /// <summary>Starts an attempt to connect, unless the node is connected or an attempt is running. The task never faults.</summary>
    public Task ConnectAsync()
    {
        lock (_lock)
        {
            return _connecting.IsCompleted && Connection is null && !_isClosed ? _connecting = OpenAsync() : _connecting;
        }
    }

    /// <summary>Ends the back-off, because some node has come up.</summary>
    public void Hurry() => _ticksToWait = 0;

    /// <summary>Makes the node suspect for a second. It refuses at once, so it would otherwise look like the least busy node.</summary>
    public void Avoid() => _ticksToAvoid = AvoidedTicks;

    /// <summary>Called every <see cref="Topology.Tick"/>, by one thread at a time.</summary>
    /// <param name="endsPass">Whether the thread pool has passed through its queue once more.</param>
    public void OnTick(long now, bool endsPass)
    {
        if (_ticksToAvoid > 0)
        {
            _ticksToAvoid--;
        }

        if (Connection is not { } connection)
        {
            if (_connecting.IsCompleted && _ticksToWait-- <= 0)
            {
                _ = ConnectAsync();
            }

            return;
        }

        connection.Streams.Expire(now);
        _slowness.OnTick(connection.InFlight, connection.TakeAnswers());
        (_silentTicks, _idleTicks) = connection.TakeProgress() ? (0, 0) : connection.InFlight > 0 ? (_silentTicks + 1, 0) : (0, _idleTicks + 1);
        _silentPasses = _silentTicks > HeartbeatAfterTicks ? _silentPasses + (endsPass ? 1 : 0) : 0;
        var isLate = (_silentTicks - HeartbeatAfterTicks) * Topology.Tick > topology.Options.ConnectionTimeout;
        if ((isLate && !IsAnswering) || connection.Streams.Abandoned > Streams.InFlightMax / 2)
        {
            connection.Break(new IOException($"{address} has stopped answering"));
        }
        else if (_silentTicks == HeartbeatAfterTicks || _idleTicks == IdleHeartbeatAfterTicks)
        {
            _ = HeartbeatAsync(connection);
        }
    }

    /// <summary>Sets the default keyspace on the connection, if that has not succeeded yet. The keyspace may be created later.</summary>
    /// <returns>The server's refusal, or null.</returns>
    public async ValueTask<CqlErrorException?> UseKeyspaceAsync(Connection connection, long deadline, CancellationToken cancellationToken)
    {
        try
        {
            if (topology.Keyspace is { } keyspace && _withKeyspace != connection)
            {
                Connection.OpcodeOf(await connection.SendAsync(
                    frame => new RequestParameters(ConsistencyLevel.One).WriteQuery(frame, $"USE {CqlText.QuotedName(keyspace)}"), deadline, cancellationToken));
                _withKeyspace = connection;
            }

            return null;
        }
        catch (CqlErrorException e) when (e.Code == CqlErrorException.Invalid)
        {
            return e;
        }
    }

    public void Close()
    {
        _isClosed = true;
        _connection?.Dispose();
    }

    private static async Task HeartbeatAsync(Connection connection)
    {
        try
        {
            (await connection.SendAsync(RequestFrames.WriteOptions, Connection.NoDeadline, CancellationToken.None)).Dispose();
        }
        catch (IOException)
        {
            // WatchAsync reports the broken connection.
        }
    }

    private async Task OpenAsync()
    {
        await Task.Yield();
        var (options, environment) = (topology.Options, topology.Environment);
        Connection? connection = null;
        try
        {
            using var timeout = new CancellationTokenSource(options.ConnectionTimeout, environment.Time);
            var stream = await environment.OpenAsync(topology.Identity.WithHosts(address), timeout.Token);
            connection = new Connection(stream, address) { OnEvent = topology.OnEvent };
            var credentials = options.Username is { } user ? new CqlCredentials(user, options.Password ?? "") : null;
            await connection.StartAsync(credentials, options.Lz4, timeout.Token);
            Connection.OpcodeOf(await connection.SendAsync(RequestFrames.WriteRegister, Connection.NoDeadline, timeout.Token));
            var local = await connection.SelectAsync<IdentityRow>("SELECT cluster_name, host_id FROM system.local", timeout.Token);
            topology.Identity.Check(address, local.FirstOrDefault());
            _identity = local.FirstOrDefault();
            topology.OnConnecting();
            (_silentTicks, _idleTicks, _failures, _ticksToWait, Problem, _connection) = (0, 0, 0, 0, null, connection);
            _ = WatchAsync(connection);
            if (_isClosed)
            {
                Close();
            }
        }
        catch (Exception e)
        {
            connection?.Dispose();
            Problem = e is OperationCanceledException ? new IOException($"{address} did not answer within {options.ConnectionTimeout.TotalSeconds} s") : e;
            var ticks = (int)Backoff.Doubled(1, _failures++, BackOffTicksMax);
            _ticksToWait = environment.Random.Next(ticks / 2, ticks + 1);
            if (_failures == 1 && topology.Nodes.Contains(this) && !_isClosed)
            {
                topology.Log.CannotConnect(address, Problem.Message);
            }
        }
    }

    private async Task WatchAsync(Connection connection)
    {
        topology.Log.Connected(address);
        Telemetry.CountConnection(address, 1);
        await connection.Closed;
        Telemetry.CountConnection(address, -1);
        if (!_isClosed)
        {
            topology.Log.ConnectionLost(address, connection.Failure?.Message);
            topology.Invalidate();
        }
    }
}
