using System.IO.Pipelines;
using System.Net;

namespace Coterie.Cluster.Transport;

/// <summary>Creates connections for CQL and between nodes: sockets in production, a simulated network in the simulator.</summary>
public interface INetwork
{
    /// <exception cref="System.IO.IOException">Refused, unreachable or timed out.</exception>
    ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken);

    /// <summary>
    /// Accepts connections until the listener is disposed. The handler owns the connection and runs until it is done with it;
    /// disposing the listener aborts what is open and waits for the handlers.
    /// </summary>
    /// <exception cref="System.IO.IOException">The address cannot be bound; the message names it.</exception>
    ValueTask<IAsyncDisposable> ListenAsync(IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken);
}

/// <summary>An ordered stream of bytes both ways. Reads end, or throw <see cref="System.IO.IOException"/>, when the other side is gone.</summary>
public interface INetworkConnection : IAsyncDisposable
{
    IPEndPoint LocalEndPoint { get; }

    IPEndPoint RemoteEndPoint { get; }

    /// <summary>Whether the connection is encrypted in transit.</summary>
    bool IsEncrypted => false;

    /// <summary>The refusal message to send to the other side; null if the connection is accepted.</summary>
    string? Refusal => null;

    PipeReader Input { get; }

    /// <summary>The outgoing bytes. For back pressure, <c>FlushAsync</c> waits while the peer does not read.</summary>
    PipeWriter Output { get; }

    /// <summary>Breaks the connection at once, without flushing. Safe from any thread, any number of times.</summary>
    void Abort();
}
