using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network.Tls;

/// <summary>A TLS-encrypted connection.</summary>
/// <param name="refusal">The error to send to the other side instead of serving it, or null if it is accepted.</param>
internal sealed class TlsConnection(INetworkConnection connection, SslStream stream, string? refusal, RevocationWatch? watch) : INetworkConnection
{
    private const int BufferBytes = 16 * 1024;

    public IPEndPoint LocalEndPoint => connection.LocalEndPoint;

    public IPEndPoint RemoteEndPoint => connection.RemoteEndPoint;

    public bool IsEncrypted => true;

    public string? Refusal => refusal;

    public PipeReader Input { get; } = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: BufferBytes, leaveOpen: true));

    public PipeWriter Output { get; } = PipeWriter.Create(stream, new StreamPipeWriterOptions(minimumBufferSize: BufferBytes, leaveOpen: true));

    public void Abort() => connection.Abort();

    public async ValueTask DisposeAsync()
    {
        watch?.Dispose();
        await stream.DisposeAsync();
        await connection.DisposeAsync();
    }
}
