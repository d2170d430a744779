using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Server;
using Coterie.Server.Cql.Connections;
using Microsoft.Extensions.Logging;

namespace Coterie.Node.Limit;

/// <summary>
/// A benchmark node that does only networking. It forwards client frames to the replicas and answers after R or W replies, without parsing,
/// merging or storing. Its throughput is the upper limit for this design, and shows how much time a real node spends on its own work.
/// </summary>
/// <remarks>It uses the production connections, messenger, framing and flushing. Only the handlers at both ends differ.</remarks>
public sealed class LimitNode : IAsyncDisposable
{
    private readonly LimitNodeParts _parts;
    private readonly Messenger _messenger;
    private readonly CqlListener _listener;
    private readonly StaticMembers _members;

    public LimitNode(LimitNodeParts parts)
    {
        _parts = parts;
        _members = new StaticMembers(parts.Peers);
        _messenger = new Messenger(new MessengerParts
        {
            Self = StaticMembers.IdOf(parts.Index),
            Address = parts.Peers[parts.Index],
            Network = parts.Network,
            Time = parts.Time,
            Random = parts.Random,
            Logger = parts.Logging.CreateLogger<Messenger>(),
            Broken = static _ => { },
        });
        _messenger.Register(new LimitHandler([]), Verb.Mutate);
        _messenger.Register(new LimitHandler(new byte[parts.ValueBytes]), Verb.Read);
        var dispatcher = new LimitDispatcher(_messenger, _members.FromSelf(parts.Index), parts.ValueBytes);
        _listener = new CqlListener(
            new ConnectionServices(dispatcher, new RequestPool(new RequestBudget()), parts.Time, Counters, parts.Logging.CreateLogger<CqlListener>()),
            new ListenerOptions());
    }

    public ServerCounters Counters { get; } = new();

    /// <summary>The frames sent to clients and peers. Summed over all nodes, this counts each frame once.</summary>
    public long FramesSent => Counters.Responses.Value + _messenger.Counters.FramesSent.Value;

    /// <summary>The number of flushes to the network, which account for most of a frame's cost.</summary>
    public long Flushes => Counters.Flushes.Value + _messenger.Counters.Flushes.Value;

    /// <exception cref="IOException">An address cannot be bound.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _messenger.StartAsync(_members, _members, cancellationToken);
        await _listener.StartAsync(_parts.Network, _parts.CqlAddress, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _listener.DisposeAsync();
        await _messenger.DisposeAsync();
    }
}

/// <param name="Index">This node's index in the list of peers.</param>
/// <param name="ValueBytes">The size of the value that a read returns.</param>
public sealed record LimitNodeParts(
    int Index,
    ImmutableArray<IPEndPoint> Peers,
    IPEndPoint CqlAddress,
    int ValueBytes,
    INetwork Network,
    TimeProvider Time,
    Random Random,
    ILoggerFactory Logging);
