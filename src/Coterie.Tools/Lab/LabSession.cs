using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Model.Time;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Lab;

/// <summary>
/// A multi-node client that retries idempotent statements as drivers do. It assigns a client-side timestamp and sends to the node with the
/// fewest requests in flight. If the connection breaks or times out, it retries on the next node with the same timestamp. Overloaded and
/// IsBootstrapping are retried on the next node too, and Unavailable once. Any other error is returned to the caller.
/// </summary>
public sealed class LabSession : IAsyncDisposable
{
    private const int Unavailable = 0x1000;
    private const int Overloaded = 0x1001;
    private const int IsBootstrapping = 0x1002;

    /// <summary>The client's timeout for a response. It exceeds a node's own request timeout, so that the node's error arrives first.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly LabNode[] _nodes;
    private int _next;
    private long _lastTimestamp;

    /// <param name="credentials">Null if the nodes require no login.</param>
    public LabSession(IReadOnlyList<IPEndPoint> servers, int connectionsPerNode, CqlCredentials? credentials = null) =>
        _nodes = [.. servers.Select(server => new LabNode(new CqlServer(server) { Credentials = credentials }, connectionsPerNode))];

    /// <summary>The number of nodes with at least one open connection.</summary>
    public int Connected => _nodes.Count(static node => node.Connected > 0);

    /// <param name="write">An idempotent statement.</param>
    public async Task<LabAnswer> AskAsync(WorkloadWrite write, ConsistencyLevel level)
    {
        var asked = new HashSet<LabNode>();
        var timestamp = NextTimestamp();
        var unknown = "";
        CqlErrorException? unavailable = null;
        while (Next(asked, write.FirstNode) is { } node)
        {
            asked.Add(node);
            if (node.Connection is not { } connection)
            {
                // The connection was lost after the node was chosen.
                continue;
            }

            try
            {
                var result = await connection.ExecuteAsync(write.Statement, level, timestamp).WaitAsync(AnswerTimeout);
                return new LabAnswer(LabOutcome.Acknowledged, null, result, unknown.Length > 0);
            }
            catch (CqlErrorException e) when (e.Code is Overloaded or IsBootstrapping || (e.Code == Unavailable && unavailable is null))
            {
                // Overloaded leaves the outcome unknown, since one replica may have taken a write that the others refused.
                unknown = e.Code == Overloaded ? e.CodeName : unknown;
                unavailable = e.Code == Unavailable ? e : unavailable;
            }
            catch (CqlErrorException e)
            {
                // Unavailable proves failure only if no earlier attempt may have been applied.
                var outcome = e.Code == Unavailable && unknown.Length == 0 ? LabOutcome.Failed : LabOutcome.Unknown;
                return new LabAnswer(outcome, e.CodeName, null, unknown.Length > 0) { FailedAt = node.Address };
            }
            catch (IOException)
            {
                unknown = "connection lost";
            }
            catch (TimeoutException)
            {
                unknown = "no answer";
            }
        }

        return unknown.Length == 0
            ? new LabAnswer(LabOutcome.Failed, unavailable?.CodeName ?? "no node accepts it")
            : new LabAnswer(LabOutcome.Unknown, unknown, null, WasTriedWithoutAnswer: true);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }
    }

    /// <summary>Returns a strictly increasing timestamp in microseconds.</summary>
    private long NextTimestamp()
    {
        while (true)
        {
            var last = Volatile.Read(ref _lastTimestamp);
            var next = Math.Max(last + 1, DateTimeOffset.UtcNow.Microseconds());
            if (Interlocked.CompareExchange(ref _lastTimestamp, next, last) == last)
            {
                return next;
            }
        }
    }

    private LabNode? Next(HashSet<LabNode> asked, int? wanted)
    {
        if (wanted is { } place && _nodes[place].InFlight is not null && !asked.Contains(_nodes[place]))
        {
            return _nodes[place];
        }

        LabNode? best = null;
        var least = int.MaxValue;
        var first = (int)((uint)Interlocked.Increment(ref _next) % (uint)_nodes.Length);
        for (var i = 0; i < _nodes.Length; i++)
        {
            var node = _nodes[(first + i) % _nodes.Length];
            if (node.InFlight is { } inFlight && inFlight < least && !asked.Contains(node))
            {
                (best, least) = (node, inFlight);
            }
        }

        return best;
    }
}
