using System.IO.Pipelines;
using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network.Tls;

/// <summary>A plaintext connection where TLS is required. It exists so that the client gets an error in its own protocol.</summary>
internal sealed class PlainConnection(INetworkConnection connection, string refusal) : INetworkConnection
{
    public IPEndPoint LocalEndPoint => connection.LocalEndPoint;

    public IPEndPoint RemoteEndPoint => connection.RemoteEndPoint;

    public string? Refusal => refusal;

    public PipeReader Input => connection.Input;

    public PipeWriter Output => connection.Output;

    public void Abort() => connection.Abort();

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
