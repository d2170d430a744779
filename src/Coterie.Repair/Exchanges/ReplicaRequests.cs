using Coterie.Cluster.Transport;
using Coterie.Model.Threading;

namespace Coterie.Repair.Exchanges;

/// <summary>Sends an exchange's requests to its two replicas, including this node, and counts the bytes between them.</summary>
internal sealed class ReplicaRequests(IMessenger messenger, NodeId self, TimeSpan timeout, ExchangeFigures figures, CancellationToken cancellationToken)
{
    private const int AttemptsMax = 5;

    /// <summary>The epoch in which the exchange began. Its requests carry it, so that they are refused after a reset of floors.</summary>
    public Epoch? Began { get; init; }

    /// <summary>Sends the same request to both replicas in parallel.</summary>
    /// <exception cref="ExchangeFailedException">A replica did not reply, or refused.</exception>
    public async Task<(byte[] One, byte[] Other)> AskBothAsync(NodeId one, NodeId other, Verb verb, byte[] body)
    {
        var first = AskAsync(one, verb, body);
        var second = AskAsync(other, verb, body);
        await Tasks.EndOf(first);
        await Tasks.EndOf(second);
        return (await first, await second);
    }

    /// <exception cref="ExchangeFailedException">The replica did not reply, or refused.</exception>
    public Task<byte[]> AskAsync(NodeId node, Verb verb, ReadOnlyMemory<byte> body) => AskAsync(node, verb, body, Began);

    /// <param name="epoch">The epoch that the request carries; null for the current one.</param>
    /// <exception cref="ExchangeFailedException">The replica did not reply, or refused.</exception>
    public async Task<byte[]> AskAsync(NodeId node, Verb verb, ReadOnlyMemory<byte> body, Epoch? epoch)
    {
        for (var attempt = 1; ; attempt++)
        {
            var reply = epoch is { } placed
                ? await messenger.AskAsync(node, verb, body.Span, timeout, placed, cancellationToken)
                : await messenger.AskAsync(node, verb, body.Span, timeout, cancellationToken);
            if (node != self)
            {
                figures.Count(bytesSent: (2 * PeerFrame.HeaderBytes) + body.Length + reply.Body.Length);
            }

            if (reply.Status == ReplyStatus.Ok)
            {
                return reply.Body;
            }

            if (reply.Status != ReplyStatus.Overloaded || attempt == AttemptsMax)
            {
                throw new ExchangeFailedException($"The request {verb} to {node} failed ({reply.Status}).");
            }
        }
    }
}

/// <summary>A repair exchange cannot continue. No data is lost; the next exchange starts from the beginning.</summary>
public sealed class ExchangeFailedException(string message) : Exception(message)
{
    /// <summary>Whether the peer is a new replica that copies the rows first and then passes them to this node, and is still copying.</summary>
    public bool IsPeerAhead { get; init; }
}
