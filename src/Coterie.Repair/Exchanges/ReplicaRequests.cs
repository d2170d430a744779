using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Threading;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Sends an exchange's requests to its two replicas, including this node, and counts the bytes between them.</summary>
internal sealed class ReplicaRequests(IMessenger messenger, NodeId self, TimeSpan timeout, ExchangeFigures figures, CancellationToken cancellationToken)
{
    private const int AttemptsMax = 5;

    // Lanes share this without a lock, since any value from one to the limit is valid.
    private int _keysPerFetch = Limits.TreeRowsMax;

    /// <summary>The epoch in which the exchange began. Its requests carry it, so that they are refused after a reset of floors.</summary>
    public Epoch? Began { get; init; }

    public Func<NodeId, bool> IsAlive { get; init; } = static _ => true;

    /// <summary>Reads one page of the rows with these keys, starting at the given index.</summary>
    /// <remarks>
    /// A page may cover only a few of the keys in a request, and the rest must be sent again. So after such a page, requests name only
    /// twice as many keys as it covered, and grow from there.
    /// </remarks>
    /// <exception cref="ExchangeFailedException">The replica did not reply, or refused.</exception>
    public async Task<FetchedRows> FetchAsync(NodeId node, TreeRequestHead head, IReadOnlyList<byte[]> keys, int from)
    {
        var countMax = _keysPerFetch;
        var some = RowFetchRequest.NextBatch(keys, from, countMax);
        var fetched = FetchedRows.OfKeys(await AskAsync(node, Verb.RowFetch, new RowFetchRequest(head, some).ToBytes()), some);
        _keysPerFetch = Math.Min(2 * (fetched.Keys < some.Count ? fetched.Keys : countMax), Limits.TreeRowsMax);
        return fetched;
    }

    /// <summary>Asks both replicas for hashes in parallel.</summary>
    /// <exception cref="ExchangeFailedException">A replica did not reply, or refused.</exception>
    public async Task<(RangeHashes One, RangeHashes Other)> HashesAsync(NodeId one, NodeId other, Verb verb, TreeHashRequest request)
    {
        var (first, second) = await AskBothAsync(one, other, verb, request.ToBytes());
        return (RangeHashes.Read(first, request.Ranges.Count), RangeHashes.Read(second, request.Ranges.Count));
    }

    /// <summary>Asks a replica that the exchange does not depend on. Returns null if it is down, is late, or refuses.</summary>
    public async Task<byte[]?> TryAskAsync(NodeId node, Verb verb, byte[] body, TimeSpan waitMax) =>
        IsAlive(node) && await messenger.AskAsync(node, verb, body, waitMax, cancellationToken) is { Status: ReplyStatus.Ok } reply
            ? reply.Body
            : null;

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
