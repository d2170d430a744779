using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Coterie.Model.Threading;

namespace Coterie.Host.Network.Epoll;

/// <summary>A non-blocking socket as a stream. Reads and writes that must wait continue on the thread of its <see cref="SocketPoller"/>.</summary>
/// <remarks>It never calls the socket's asynchronous methods: the first such call would register it with the runtime's poller too.</remarks>
internal sealed class PolledSocket : AsyncStream
{
    private readonly Socket _socket;
    private readonly SocketPoller _poller;
    private readonly AsyncSignal _readable = new();
    private readonly AsyncSignal _writable = new();
    private readonly long _id;
    private volatile bool _hasEnded;

    /// <summary>True if the kernel had no more bytes, so that the poller will report the next ones.</summary>
    private bool _isDrained = true;

    public PolledSocket(Socket socket, SocketPoller poller)
    {
        (_socket, _poller) = (socket, poller);
        socket.Blocking = false;
        _id = poller.Register(this, socket.SafeHandle);
    }

    /// <exception cref="SocketException">The connection was refused, or the address is unreachable.</exception>
    public static async ValueTask<PolledSocket> ConnectAsync(Socket socket, IPEndPoint remote, SocketPoller poller, CancellationToken cancellationToken)
    {
        socket.Blocking = false;
        try
        {
            socket.Connect(remote);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The socket becomes writable when the attempt ends.
        }

        var polled = new PolledSocket(socket, poller);
        try
        {
            await WaitAsync(polled._writable, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is int error and not 0 ? throw new SocketException(error) : polled;
        }
        catch
        {
            await polled.DisposeAsync();
            throw;
        }
    }

    /// <param name="hasEnded">True if the other side has closed the connection, or it has failed.</param>
    public void OnReady(bool canRead, bool canWrite, bool hasEnded)
    {
        if (hasEnded)
        {
            _hasEnded = true;
        }

        if (canRead || hasEnded)
        {
            _readable.Set();
        }

        if (canWrite || hasEnded)
        {
            _writable.Set();
        }
    }

    /// <summary>Reads bytes. With an empty buffer, waits until there probably are some.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            // The end of a connection is reported only once, possibly together with its last bytes.
            if (_isDrained && !_hasEnded)
            {
                await WaitAsync(_readable, cancellationToken);
            }

            _isDrained = false;
            cancellationToken.ThrowIfCancellationRequested();
            if (buffer.IsEmpty)
            {
                return 0;
            }

            var count = Transfer(buffer, default);
            _isDrained = count < buffer.Length;
            if (count >= 0)
            {
                return count;
            }
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        Send(buffer) is { IsEmpty: false } rest ? WriteRestAsync(rest, cancellationToken) : ValueTask.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        _poller.Forget(_id);
        _socket.Dispose();
        OnReady(canRead: true, canWrite: true, hasEnded: true);
        base.Dispose(disposing);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private static async ValueTask WaitAsync(AsyncSignal signal, CancellationToken cancellationToken)
    {
        using var cancelled = cancellationToken.UnsafeRegister(static signal => ((AsyncSignal)signal!).Set(), signal);
        await signal.WaitAsync();
    }

    private async ValueTask WriteRestAsync(ReadOnlyMemory<byte> rest, CancellationToken cancellationToken)
    {
        for (; !rest.IsEmpty; rest = Send(rest))
        {
            await WaitAsync(_writable, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Sends until the kernel's buffer is full, and returns what is left.</summary>
    private ReadOnlyMemory<byte> Send(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty && Transfer(default, bytes) is > 0 and var sent)
        {
            bytes = bytes[sent..];
        }

        return bytes;
    }

    /// <summary>Receives or sends, whichever buffer is not empty. Returns the number of bytes, or -1 if the call would block.</summary>
    private int Transfer(Memory<byte> into, ReadOnlyMemory<byte> from)
    {
        try
        {
            SocketError error;
            var count = from.IsEmpty ? _socket.Receive(into.Span, SocketFlags.None, out error) : _socket.Send(from.Span, SocketFlags.None, out error);
            return error == SocketError.Success ? count : error == SocketError.WouldBlock ? -1 : throw new SocketException((int)error);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            throw new IOException(e.Message, e);
        }
    }
}
