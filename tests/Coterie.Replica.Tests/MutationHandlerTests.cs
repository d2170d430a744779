using Coterie.Cluster.Transport;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests;

public sealed class MutationHandlerTests
{
    private readonly ReplicaFixture _replica = new();

    [Fact]
    public void A_mutation_is_applied_and_answered_when_it_is_durable()
    {
        _replica.Hold = true;
        Assert.Null(_replica.Mutate(ReplicaFixture.Mutation("a", (RowKey(1), Value(10, "x")))));
        _replica.Complete(_replica.Held.Dequeue());
        Assert.Equal(ReplyStatus.Ok, _replica.LastReply);
        Assert.Equal(1, _replica.Counters.MutationsApplied.Value);
        Assert.Equal(Value(10, "x"), _replica.Read(ReplicaFixture.Single("a", RowSlice.All)).Partitions[0].Rows[0].Row.ToArray());
    }

    [Theory]
    [InlineData(WriteResult.Full)]
    [InlineData(WriteResult.Failed)]
    public void A_write_that_is_not_durable_is_not_acknowledged(WriteResult result)
    {
        _replica.WriterEndsWith = result;
        Assert.Equal(ReplyStatus.Failed, _replica.Apply("a", (RowKey(1), Value(10, "x"))));
        Assert.Equal(1, _replica.Counters.MutationsFailed.Value);
    }

    [Fact]
    public void A_full_writer_means_overloaded()
    {
        _replica.WriterIsFull = true;
        Assert.Equal(ReplyStatus.Overloaded, _replica.Apply("a", (RowKey(1), Value(10, "x"))));
        _replica.WriterIsFull = false;
        Assert.Equal(ReplyStatus.Ok, _replica.Apply("b", (RowKey(2), Value(10, "y"))));
        Assert.Empty(_replica.Read(ReplicaFixture.Single("a", RowSlice.All)).Partitions);
    }

    [Fact]
    public void A_write_to_a_truncated_table_is_rejected_as_stale()
    {
        _replica.Truncate();
        Assert.Equal(ReplyStatus.Stale, _replica.Apply("a", (RowKey(1), Value(10, "x"))));
        Assert.Equal(ReplyStatus.Stale, _replica.ReadRaw(ReplicaFixture.Request(ReplicaFixture.Single("a", RowSlice.All), ReadRequestHead.Data)).Status);
        Assert.Equal(2, _replica.Counters.Stale.Value);
    }

    /// <summary>A write that was acknowledged before the drop, and missed by this replica, must be there if the table is restored.</summary>
    [Fact]
    public void A_dropped_table_accepts_replayed_writes_but_no_client_requests()
    {
        _replica.Drop();
        Assert.Equal(ReplyStatus.Stale, _replica.Apply("a", (RowKey(1), Value(10, "x"))));
        Assert.Equal(ReplyStatus.Stale, _replica.ReadRaw(ReplicaFixture.Request(ReplicaFixture.Single("a", RowSlice.All), ReadRequestHead.Data)).Status);
        Assert.Equal(ReplyStatus.Ok, _replica.Mutate(ReplicaFixture.Mutation("a", (RowKey(1), Value(10, "x"))), verb: Verb.Replay));
    }

    [Theory]
    [InlineData(Verb.Replay, 1)]
    [InlineData(Verb.Mutate, 0)]
    public void Only_a_replayed_write_is_counted_as_one(Verb verb, int counted)
    {
        Assert.Equal(ReplyStatus.Ok, _replica.Mutate(ReplicaFixture.Mutation("a", (RowKey(1), Value(10, "x"))), verb));
        Assert.Equal(counted, _replica.Counters.Replays.Value);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    public void A_marked_write_gets_a_pending_row_only_if_it_has_records(int records, int operations)
    {
        var mutation = ReplicaFixture.Mutation("a", (RowKey(1), Value(10, "x")));
        var marked = AttachedRecords.Attach(mutation, FeedMark.Of(new(8), 0, Guid.Empty), [.. Enumerable.Repeat(new byte[1], records)]);
        var batch = new StorageBatch();
        MutationBatch.Add(batch, new MutationReader(marked.Span), new PooledBuffer());
        Assert.Equal(operations, batch.Count);
    }

    [Fact]
    public void An_expired_read_is_not_done()
    {
        _replica.Time.Advance(TimeSpan.FromSeconds(1));
        var passed = _replica.Time.GetTimestamp() - 1;
        var read = ReplicaFixture.Request(ReplicaFixture.Single("a", RowSlice.All), ReadRequestHead.Data);
        Assert.Equal(ReplyStatus.Overloaded, _replica.ReadRaw(read, passed).Status);
        Assert.Equal(1, _replica.Counters.Expired.Value);
    }

    [Fact]
    public void Garbage_is_refused_and_counted_and_nothing_is_applied()
    {
        var good = ReplicaFixture.Mutation("a", (RowKey(1), Value(10, "x")));
        Assert.Equal(ReplyStatus.Failed, _replica.Mutate(good[..^1]));
        Assert.Equal(ReplyStatus.Failed, _replica.Mutate([]));
        Assert.Equal(ReplyStatus.Failed, _replica.ReadRaw([]).Status);
        Assert.Equal(ReplyStatus.Failed, _replica.ReadRaw([0, 1, 2, 3]).Status);
        Assert.Equal(ReplyStatus.Failed, _replica.ReadRaw([9, .. ReplicaFixture.Request(ReplicaFixture.Single("a"), ReadRequestHead.Data)]).Status);
        Assert.Equal(5, _replica.Counters.Malformed.Value);
        Assert.Empty(_replica.Read(ReplicaFixture.Single("a", RowSlice.All)).Partitions);
    }

    [Fact]
    public void Pooled_writes_in_flight_together_do_not_mix()
    {
        for (var round = 0; round < 3; round++)
        {
            _replica.Hold = true;
            for (byte i = 0; i < 20; i++)
            {
                _replica.Mutate(ReplicaFixture.Mutation("a", (RowKey(i), Value(round, $"v{i}"))));
                _replica.Mutate(ReplicaFixture.Mutation("b", (RowKey(i), Value(round, "other"))));
                if (i % 3 == 0)
                {
                    _replica.Complete(_replica.Held.Dequeue());
                }
            }

            while (_replica.Held.TryDequeue(out var write))
            {
                _replica.Complete(write);
            }
        }

        var rows = _replica.Read(ReplicaFixture.Single("a", RowSlice.All)).Partitions[0].Rows;
        Assert.Equal(20, rows.Count);
        for (byte i = 0; i < 20; i++)
        {
            Assert.Equal(Value(2, $"v{i}"), rows[i].Row.ToArray());
        }
    }
}
