using System.Runtime.CompilerServices;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Writes;
using Coterie.Model.Counters;
using Coterie.Model.Ids;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Counters;

/// <summary>
/// Counts in one partition, as long as something waits to be counted there: reads this node's own sums from its own store, raises them, and writes them to all replicas. Reused.
/// </summary>
/// <remarks>
/// Invariant: no sum is acknowledged that the own store does not have, and none is read while another is being written. So each sum that is read has in it all that was acknowledged, and of a sum that
/// came only to others nothing was: the next one is later, and takes its place. Who gives the range away meanwhile needs no own copy: it counts there again only as a new replica, under another identity.
/// </remarks>
internal sealed class PartitionCounter(CountHandler owner, CountingParts parts, TableIndex tables, IdFolder folder)
{
    private readonly SingleReply _read = new(parts.Cluster.Messenger, parts.Options.RunContinuationsAsynchronously);
    private readonly CounterIncrements _increments = new();
    private readonly List<PendingCount> _taken = [];
    private readonly PooledBuffer _buffer = new();

    public StorageId Table { get; private set; }

    public Token Token { get; private set; }

    /// <summary>Guarded by the lock of the handler.</summary>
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

    /// <returns>Ok, and what came of the write; or why nothing was written.</returns>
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

        // The stamp first: a deletion that the read does not see yet is later, but for the difference of two clocks.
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
        var now = new FormationTime(parts.Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds());
        _buffer.GetSpan(1)[0] = (byte)ReadRequestHead.Data;
        _buffer.Advance(1);
        _increments.Read(first.Span, now.Milliseconds / 1000).Encode(_buffer);
        var status = await _read.AskAsync(parts.Cluster.Self, Verb.Read, _buffer.Span, left);
        if (status != ReplyStatus.Ok)
        {
            // Nothing was written, so that another replica may be asked.
            return (status == ReplyStatus.Stale ? status : ReplyStatus.Overloaded, default);
        }

        var known = ReadReply.Decode(_read.Body);
        if (known.StoppedAfter is not null)
        {
            return (ReplyStatus.Failed, default);
        }

        _buffer.Clear();
        var partition = known.Partitions is [var only] ? only : null;
        if (_taken[0].Head.Id is not null && partition is not null && !await folder.MakeRoomAsync(keyspace, table, replicas, partition))
        {
            return (ReplyStatus.Overloaded, default);
        }

        _increments.Write(partition, element, Above(CounterIncrements.Floor(partition, element), stamp), now, first.Span, _buffer);
        var written = await parts.Writes.WriteAsync(new WriteRequest(keyspace, table, Token, _buffer.Memory, _taken[0].Head.Requirement, left, WantVote: false)
        {
            IsStampedByClock = true,
            NeedsOwn = true,
        });

        // "Overloaded" would promise that nothing was written anywhere.
        return (ReplyStatus.Ok, written.Outcome.Result == RequestResult.Overloaded ? written.WithoutPromise.Outcome : written.Outcome);
    }

    /// <summary>A stamp above a deletion from a clock that is ahead is no stamp of this node's clock; another may have been taken before a restart, and was not this one.</summary>
    private static WriteTimestamp Above(WriteTimestamp floor, WriteTimestamp stamp) => floor.CompareTo(stamp) < 0 ? stamp : stamp.MovedAbove(floor);
}
