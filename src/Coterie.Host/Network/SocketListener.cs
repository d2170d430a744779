using System.Collections.Concurrent;
using System.Net.Sockets;
using Coterie.Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Network;

/// <summary>Accepts connections until it is disposed, and owns the tasks that serve them. Disposing waits for all those tasks.</summary>
/// <remarks>Kestrel's listener is not used, because it retries accept in a busy loop when file descriptors run out.</remarks>
internal sealed partial class SocketListener : IAsyncDisposable
{
    /// <summary>The pause after accept fails for lack of file descriptors or memory. A retry cannot succeed until some are freed.</summary>
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(50);

    private readonly Socket _socket;
    private readonly Func<Socket, SocketNetworkConnection> _connect;
    private readonly AcceptBudget _budget;
    private readonly Func<INetworkConnection, Task> _handler;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<INetworkConnection, Task> _open = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;

    // True while accept keeps failing, so that the start and the end of the failure are each logged once. Used only by the accept loop.
    private bool _inTrouble;

    public SocketListener(
        Socket socket, Func<Socket, SocketNetworkConnection> connect, AcceptBudget budget, Func<INetworkConnection, Task> handler, TimeProvider time, ILogger logger)
    {
        _socket = socket;
        _connect = connect;
        _budget = budget;
        _handler = handler;
        _time = time;
        _logger = logger;
        _accepting = AcceptAllAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        _socket.Dispose();
        await _accepting;
        foreach (var (connection, _) in _open)
        {
            connection.Abort();
        }

        foreach (var (_, serving) in _open)
        {
            await serving;
        }

        _stopping.Dispose();
    }

    private async Task AcceptAllAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await UntilAffordableAsync();
                var accepted = await _socket.AcceptAsync(_stopping.Token);
                EndTrouble();
                Serve(accepted);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException e)
            {
                if (!_stopping.IsCancellationRequested)
                {
                    BeginTrouble(e.Message);
                    await PauseAsync();
                }
            }
        }
    }

    private async Task UntilAffordableAsync()
    {
        while (_budget.IsUsedUp && !_stopping.IsCancellationRequested)
        {
            BeginTrouble("the limit on open files allows no more connections");
            await PauseAsync();
        }
    }

    private void BeginTrouble(string why)
    {
        if (!_inTrouble)
        {
            _inTrouble = true;
            LogNotAccepting(_socket.LocalEndPoint, why);
        }
    }

    private void EndTrouble()
    {
        if (_inTrouble)
        {
            _inTrouble = false;
            LogAcceptingAgain(_socket.LocalEndPoint);
        }
    }

    private async Task PauseAsync()
    {
        try
        {
            await Task.Delay(AcceptPause, _time, _stopping.Token);
        }
        catch (OperationCanceledException)
        {
            // The listener is stopping. The accept loop checks for that and exits.
        }
    }

    private void Serve(Socket accepted)
    {
        SocketNetworkConnection connection;
        try
        {
            accepted.NoDelay = true;
            connection = _connect(accepted);
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            LogResetEarly(e);
            accepted.Dispose();
            return;
        }

        _budget.Opened();

        // Register the task before it runs, so that it can remove its own entry when it ends.
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _open[connection] = RunAsync(connection, start.Task);
        start.SetResult();
    }

    private async Task RunAsync(SocketNetworkConnection connection, Task started)
    {
        await started;
        try
        {
            await _handler(connection);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            LogHandlerFailed(connection.RemoteEndPoint, e);
        }
        catch (OperationCanceledException)
        {
            // The handler was cancelled.
        }
        finally
        {
            await connection.DisposeAsync();
            _open.TryRemove(connection, out _);
            _budget.Closed();
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Not accepting connections at {Address} for now: {Why}")]
    private partial void LogNotAccepting(System.Net.EndPoint? address, string why);

    [LoggerMessage(Level = LogLevel.Information, Message = "Accepting connections again at {Address}")]
    private partial void LogAcceptingAgain(System.Net.EndPoint? address);

    [LoggerMessage(Level = LogLevel.Debug, Message = "A connection was reset while it waited to be accepted")]
    private partial void LogResetEarly(Exception error);

    [LoggerMessage(Level = LogLevel.Error, Message = "Serving the connection from {Remote} failed")]
    private partial void LogHandlerFailed(System.Net.IPEndPoint remote, Exception error);
}
