using System.Buffers;
using System.IO.Hashing;
using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Contention;

/// <summary>
/// Serializes contending conditional writes across nodes, using a wait queue at one replica (<see cref="LineKeeper"/>). In a free race, the
/// winner keeps starting first and the others time out. Correctness does not depend on the queue, so a request that gets no permit
/// continues without one. See docs/decisions/0027-rivals.md.
/// </summary>
public sealed class RivalLines(ClusterContext cluster, CoordinatorOptions options)
{
    /// <summary>For this long after contention is seen, requests join the wait queue before they try to write.</summary>
    private static readonly TimeSpan RememberedFor = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Recent contention, indexed by queue hash. After a collision, the evicted queue must detect it again.</summary>
    private readonly Rivalry?[] _rivalries = new Rivalry?[1024];

    private readonly PartitionTurns _local = new();
    private Rivalry? _latest;
    private long _tickets;

    /// <summary>Creates one request's queue entry. No message is sent unless there is contention.</summary>
    /// <param name="rows">The contended rows within the partition; empty for the whole partition.</param>
    internal Place PlaceFor(ReadCommand read, IReadOnlyList<RowSlice> rows) => new(this, read, rows, null);

    /// <summary>Creates a queue entry for a whole partition, after taking this node's local lock on that partition.</summary>
    internal async ValueTask<Place> EnterPartitionAsync(ReadCommand read) => new(this, read, [], await _local.EnterAsync(read.Table, read.Token));

    private bool AreOpen => options.RivalsWaitInLine;

    private bool IsRecent(Rivalry? rivalry) => rivalry is not null && cluster.Time.GetElapsedTime(rivalry.MetAt) < RememberedFor;

    private bool HadRivals(ulong line) => _rivalries[line % (ulong)_rivalries.Length] is { } rivalry && rivalry.Line == line && IsRecent(rivalry);

    private void Remember(ulong line) => _latest = _rivalries[line % (ulong)_rivalries.Length] = new Rivalry(line, cluster.Time.GetTimestamp());

    private NodeId? KeeperAmong(IEnumerable<NodeId> replicas) => replicas.Where(cluster.Liveness.IsAlive).Cast<NodeId?>().FirstOrDefault();

    private async Task<bool> JoinAsync(NodeId keeper, LineTicket ticket, TimeSpan patience)
    {
        var (_, status, body) = await cluster.Messenger.AskAsync(keeper, Verb.LineJoin, ticket.ToBytes(), patience, CancellationToken.None);
        if (body is [LineKeeper.HasWaited])
        {
            Remember(ticket.Line);
        }

        return status != ReplyStatus.Ok || body is [LineKeeper.HasWaited];
    }

    private void Leave(NodeId keeper, LineTicket ticket) => cluster.Messenger.Send(keeper, Verb.LineLeave, ticket.ToBytes(), LeaveTimeout, NoReply.Instance, slot: 0);

    private sealed record Rivalry(ulong Line, long MetAt);

    /// <summary>One request's entry in a wait queue. It joins only if needed, and leaves the queue when disposed.</summary>
    internal sealed class Place(RivalLines lines, ReadCommand read, IReadOnlyList<RowSlice> rows, PartitionTurns.Turn? local) : IDisposable
    {
        private ulong? _line;
        private (NodeId Keeper, LineTicket Ticket)? _joined;

        /// <summary>Whether there was recent contention and this request has not joined the queue yet.</summary>
        public bool MustWait => _joined is null && lines.IsRecent(lines._latest) && lines.HadRivals(Line) && lines.AreOpen;

        private ulong Line => _line ??= HashOf(read, rows);

        public void MeetRival() => lines.Remember(Line);

        /// <summary>Waits for the permit for at most half the remaining time: the queue's host or an earlier request may be dead.</summary>
        /// <param name="replicas">The replicas, in the same order on every node.</param>
        /// <returns>Whether other requests may have written in the meantime.</returns>
        public async Task<bool> WaitAsync(IEnumerable<NodeId> replicas, TimeSpan left)
        {
            if (left <= TimeSpan.Zero || lines.KeeperAmong(replicas) is not { } keeper)
            {
                return false;
            }

            var ticket = new LineTicket(Line, Interlocked.Increment(ref lines._tickets));
            _joined = (keeper, ticket);
            return await lines.JoinAsync(keeper, ticket, left / 2);
        }

        public void Dispose()
        {
            if (_joined is var (keeper, ticket))
            {
                lines.Leave(keeper, ticket);
            }

            local?.Dispose();
        }

        private static ulong HashOf(ReadCommand read, IReadOnlyList<RowSlice> rows)
        {
            var name = new ArrayBufferWriter<byte>();
            new ReadCommand { Table = read.Table, NowSeconds = 0, PartitionKey = read.PartitionKey, Token = read.Token, Slices = rows, Limit = 1 }.Encode(name);
            return XxHash3.HashToUInt64(name.WrittenSpan);
        }
    }
}
