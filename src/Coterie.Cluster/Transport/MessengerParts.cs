using System.Net;
using Coterie.Model.Formats;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Transport;

/// <summary>The dependencies of a messenger.</summary>
public sealed record MessengerParts
{
    public required NodeId Self { get; init; }

    /// <summary>The address at which this node listens for peers, and by which they know it.</summary>
    public required IPEndPoint Address { get; init; }

    public required INetwork Network { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Randomizes the reconnect backoff. Used under a lock.</summary>
    public required Random Random { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>Called once if a handler or reply sink hits a broken invariant. The node's owner must then stop it.</summary>
    public required Action<Exception> Broken { get; init; }

    /// <summary>Returns the timeline of this node's store; null while the store is empty, and so fits any.</summary>
    public Func<Timeline?> Timeline { get; init; } = static () => null;

    public TransportOptions Options { get; init; } = new();

    /// <summary>The highest format level that this program reads.</summary>
    public FormatLevel ProgramLevel { get; init; } = FormatLevel.Newest;

    /// <summary>Whether this node is configured to block automatic format level upgrades. The handshake tells its peers.</summary>
    public bool HoldsFormatLevel { get; init; }
}
