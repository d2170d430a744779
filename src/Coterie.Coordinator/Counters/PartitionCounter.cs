using System.Runtime.CompilerServices;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Counters;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Counters;

/// <summary>Applies one partition's queued counter increments until none are left. It reads this node's own sums, adds to them, and writes
/// them to all replicas. Pooled.</summary>
/// <remarks>Invariant: a sum is acknowledged only once the local store has it, and no sum is read while another is being written. So every sum read includes
/// all acknowledged increments. A sum that reached only other replicas was never acknowledged, and the next sum overwrites it. If this node gives up the range
/// meanwhile, the sum need not be stored locally, because the node can count in that range again only under a new counting identity.</remarks>
internal sealed class PartitionCounter(CountHandler owner, CountingParts parts, TableIndex tables, IdFolder folder)
{
    private readonly SingleReply _read = new(parts.Cluster.Messenger);
    private readonly SumReader _sums = new(parts.Reads.Rounds);
    private readonly CounterIncrements _increments = new();
    private readonly List<PendingCount> _taken = [];
    private readonly PooledBuffer _buffer = new();

    public StorageId Table { get; private set; }

    public Token Token { get; private set; }

    /// <summary>The queued increments. Guarded by the handler's lock.</summary>
    public List<PendingCount> Waiting { get; } = [];

    public void Begin(StorageId table, Token token) => (Table, Token) = (table, token);

    public async Task RunAsync()
    {
        while (owner.TryTake(this, _taken))
        {
            var (status, outcome) = (ReplyStatus.Failed, default(RequestOutcome));
            try
            {
                (status, outcome) = await CountAsync();
            }
            catch (Exception exception)
            {
                CoordinatorLog.CountFailed(parts.Logger, Table, exception);
            }

            Answer(status, outcome);
            _increments.Clear();
            _buffer.Clear();
        }

        owner.Return(this);
    }

    private void Answer(ReplyStatus status, in RequestOutcome outcome)
    {
        Span<byte> body = stackalloc byte[CountReply.Bytes];
        if (status == ReplyStatus.Ok)
        {
            CountReply.Write(outcome, body);
        }

        foreach (var count in _taken)
        {
            owner.Answer(count, status, status == ReplyStatus.Ok ? body : []);
        }
    }

    /// <returns>Ok with the write's outcome, or a status that says why nothing was written.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(ReplyStatus Status, RequestOutcome Outcome)> CountAsync()
    {
        var latest = long.MinValue;
        foreach (var count in _taken)
        {
            _increments.Add(count.Increments, count.Head.Id);
            latest = Math.Max(latest, count.Deadline);
        }

        var left = parts.Cluster.Time.GetElapsedTime(parts.Cluster.Time.GetTimestamp(), latest);

        // Take the timestamp before reading, so that a slow read cannot put the sum after a deletion that it has missed.
        if (left <= TimeSpan.Zero || !parts.Clock.TryNext(out var stamp))
        {
            return (ReplyStatus.Overloaded, default);
        }

        if (tables.Find(Table) is not var (keyspace, table))
        {
            return (ReplyStatus.Stale, default);
        }

        var replicas = parts.Cluster.Maps.For(keyspace.Name)?.Lookup(Token) ?? ReplicaSet.Empty;
        if (!replicas.Contains(parts.Cluster.Self))
        {
            return (ReplyStatus.Overloaded, default);
        }

        var element = CounterElement.KeyOf(parts.Identity(Table, Token));
        var first = _taken[0].Increments;
        var now = new CreationTime(parts.Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds());
        _buffer.GetSpan(1)[0] = (byte)ReadRequestHead.Data;
        _buffer.Advance(1);
        var command = _increments.Read(first.Span, now.Milliseconds / 1000);
        command.Encode(_buffer);
        var status = await _read.AskAsync(parts.Cluster.Self, Verb.Read, _buffer.Span, left);
        if (status != ReplyStatus.Ok)
        {
            // Nothing was written, so the coordinator may try another replica.
            return (status == ReplyStatus.Stale ? status : ReplyStatus.Overloaded, default);
        }

        var requirement = _taken[0].Head.Requirement;
        var request = new ReadRequest(keyspace, table, command, requirement, left, WantReport: false);
        var (read, rows) = await _sums.ReadAsync(request, replicas, _read.Body.ToArray());
        left = parts.Cluster.Time.GetElapsedTime(parts.Cluster.Time.GetTimestamp(), latest);
        if (rows is not { } known || left <= TimeSpan.Zero)
        {
            return read.Result == RequestResult.Unavailable ? (ReplyStatus.Ok, read) : (ReplyStatus.Overloaded, default);
        }

        if (known.StoppedAfter is not null)
        {
            return (ReplyStatus.Failed, default);
        }

        _buffer.Clear();
        var partition = known.Partitions is [var only] ? only : null;
        if (_taken[0].Head.Id is not null && partition is not null && !await folder.MakeRoomAsync(keyspace, table, replicas, partition))
        {
            return (ReplyStatus.Ok, RequestOutcome.NoRoomForId);
        }

        _increments.Write(partition, element, stamp, now, first.Span, _buffer);
        var written = await parts.Writes.WriteAsync(new WriteRequest(keyspace, table, Token, _buffer.Memory, requirement, left, WantReport: false)
        {
            IsStampedByClock = true,
            NeedsOwn = true,
        });

        // Do not pass on Overloaded: it would promise that nothing was written, but some replicas may have the write.
        return (ReplyStatus.Ok, written.Outcome.Result == RequestResult.Overloaded ? written.AsPossiblyApplied.Outcome : written.Outcome);
    }
}
