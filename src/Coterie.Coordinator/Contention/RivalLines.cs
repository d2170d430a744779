using System.Buffers;
using System.IO.Hashing;
using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Contention;

/// <summary>
/// Lets conditional writes that have rivals go one after the other, whichever nodes they come through: they wait in a line at one replica (<see cref="LineKeeper"/>). Left to race, the winner
/// starts first again and again, and the others run out of time. A turn promises nothing, so a request that cannot get one goes on without it. See docs/decisions/0027-rivals.md.
/// </summary>
public sealed class RivalLines(ClusterContext cluster, CoordinatorOptions options)
{
    /// <summary>For so long after a rival was met, later requests join the line before they try.</summary>
    private static readonly TimeSpan RememberedFor = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The lines that had rivals lately, by their hash. One may push another out, which then meets its rivals anew.</summary>
    private readonly Rivalry?[] _rivalries = new Rivalry?[1024];

    private readonly PartitionTurns _local = new();
    private Rivalry? _latest;
    private long _tickets;

    /// <summary>For one request. It costs no message unless there are rivals.</summary>
    /// <param name="rows">Within the partition, the rows that rivals compete for. Empty: all of it.</param>
    internal Place PlaceFor(ReadCommand read, IReadOnlyList<RowSlice> rows) => new(this, read, rows, null);

    /// <summary>A place for a whole partition. It first waits for this node's other requests for the partition, which needs no message.</summary>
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

    /// <summary>One request's place in its line, if it comes to need one. It leaves the line when it is disposed.</summary>
    internal sealed class Place(RivalLines lines, ReadCommand read, IReadOnlyList<RowSlice> rows, PartitionTurns.Turn? local) : IDisposable
    {
        private ulong? _line;
        private (NodeId Keeper, LineTicket Ticket)? _joined;

        /// <summary>There are rivals, and the request has not waited for its turn yet.</summary>
        public bool MustWait => _joined is null && lines.IsRecent(lines._latest) && lines.HadRivals(Line) && lines.AreOpen;

        private ulong Line => _line ??= HashOf(read, rows);

        public void MeetRival() => lines.Remember(Line);

        /// <summary>Waits for the turn, for half of the time that is left at most: the keeper, or the request in front, may have died.</summary>
        /// <param name="replicas">In the order in which all nodes have them.</param>
        /// <returns>Whether others may have written meanwhile.</returns>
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
