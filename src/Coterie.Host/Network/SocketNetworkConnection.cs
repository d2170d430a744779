using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network;

/// <summary>One TCP connection. It holds no buffer while it is idle.</summary>
/// <param name="stream">The socket's stream, which owns it.</param>
/// <param name="ended">Called when the connection is disposed.</param>
internal sealed class SocketNetworkConnection(Socket socket, Stream stream, IPEndPoint remote, Action<SocketNetworkConnection> ended) : INetworkConnection
{
    private const int BufferBytes = 32 * 1024;
    private const int DiscardedBytesMax = 1024 * 1024;

    private static readonly StreamPipeReaderOptions Reading = new(bufferSize: BufferBytes, leaveOpen: true, useZeroByteReads: true);
    private static readonly StreamPipeWriterOptions Writing = new(minimumBufferSize: BufferBytes, leaveOpen: true);

    public IPEndPoint LocalEndPoint { get; } = (IPEndPoint)socket.LocalEndPoint!;

    public IPEndPoint RemoteEndPoint => remote;

    public PipeReader Input { get; } = PipeReader.Create(stream, Reading);

    public PipeWriter Output { get; } = PipeWriter.Create(stream, Writing);

    public void Abort() => IfOpen(() =>
    {
        // Reset instead of closing gracefully, so that data still in the kernel's buffers is dropped.
        socket.LingerState = new LingerOption(true, 0);
        socket.Shutdown(SocketShutdown.Both);
    });

    public ValueTask DisposeAsync()
    {
        ended(this);
        IfOpen(() =>
        {
            // Closing a socket with unread bytes resets the connection, and the other side may then lose the last answer.
            if (Math.Min(socket.Available, DiscardedBytesMax) is > 0 and var unread)
            {
                socket.Blocking = false;
                socket.Receive(new byte[unread]);
            }

            socket.Shutdown(SocketShutdown.Both);
        });
        return stream.DisposeAsync();
    }

    private static void IfOpen(Action close)
    {
        try
        {
            close();
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket is already closed, which is the goal.
        }
    }
}
