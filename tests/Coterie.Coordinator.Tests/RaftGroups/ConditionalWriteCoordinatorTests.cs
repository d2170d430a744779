using System.Buffers;
using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.RaftGroups;
using Coterie.Coordinator.Writes;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Tests.RaftGroups;

/// <summary>Tests conditional writes against a fake leader with one value, which other writers may change at any time.</summary>
public sealed class ConditionalWriteCoordinatorTests : IMessenger, ILiveness, ILeaderView
{
    private static readonly byte[] RowKey = [0x40, 1];

    private readonly TestCluster _cluster = new();
    private readonly List<Verb> _asked = [];
    private readonly HashSet<Guid> _ids = [];
    private readonly Queue<string?> _changes = [];
    private string? _value;
    private ReplyStatus _compared = ReplyStatus.Ok;
    private ReplyStatus _read = ReplyStatus.Ok;

    public event Action<NodeId, bool>? Changed
    {
        add { }
        remove { }
    }

    [Fact]
    public async Task A_write_that_expects_no_row_needs_no_read()
    {
        var outcome = await WriteAsync(static value => value is null, "a", expectsNothing: true);

        Assert.True(outcome is { Outcome.IsSuccess: true, IsApplied: true });
        Assert.Equal("a", _value);
        Assert.Equal([Verb.LeaderCompareAndSetOnce], _asked);
    }

    [Fact]
    public async Task A_write_that_wrongly_expects_no_row_returns_the_current_row()
    {
        _value = "b";
        var outcome = await WriteAsync(static value => value is null, "a", expectsNothing: true);

        Assert.True(outcome is { Outcome.IsSuccess: true, IsApplied: false });
        Assert.Equal("b", ValueIn(outcome.Rows));
        Assert.Equal("b", _value);
        Assert.Equal([Verb.LeaderCompareAndSetOnce], _asked);
    }

    [Fact]
    public async Task A_condition_on_a_value_reads_first_and_then_does_a_compare_and_set()
    {
        _value = "b";
        var outcome = await WriteAsync(static value => value == "b", "a");

        Assert.True(outcome is { Outcome.IsSuccess: true, IsApplied: true });
        Assert.Equal("a", _value);
        Assert.Equal([Verb.LeaderBarrier, Verb.Read, Verb.LeaderCompareAndSetOnce], _asked);
    }

    [Fact]
    public async Task A_condition_that_does_not_hold_writes_nothing()
    {
        _value = "b";
        var outcome = await WriteAsync(static value => value == "c", "a");

        Assert.True(outcome is { Outcome.IsSuccess: true, IsApplied: false });
        Assert.Equal("b", _value);
        Assert.Equal([Verb.LeaderBarrier, Verb.Read], _asked);
    }

    [Fact]
    public async Task The_condition_is_evaluated_again_after_concurrent_writes()
    {
        _value = "b1";
        _changes.Enqueue("b2");
        _changes.Enqueue("b3");
        var outcome = await WriteAsync(static value => value?[0] == 'b', "a");

        Assert.True(outcome is { Outcome.IsSuccess: true, IsApplied: true });
        Assert.Equal("a", _value);
        Assert.Equal(3, _asked.Count(static verb => verb == Verb.LeaderCompareAndSetOnce));
    }

    [Fact]
    public async Task The_write_is_not_applied_if_the_condition_no_longer_holds()
    {
        _value = "b";
        _changes.Enqueue("c");
        var outcome = await WriteAsync(static value => value == "b", "a");

        Assert.True(outcome is { Outcome.IsSuccess: true, IsApplied: false });
        Assert.Equal(("c", "c"), (_value, ValueIn(outcome.Rows)));
    }

    [Fact]
    public async Task An_unanswered_compare_and_set_is_resent_only_with_its_id_and_then_times_out()
    {
        _compared = ReplyStatus.Lost;
        var writing = WriteAsync(static value => value is null, "a", expectsNothing: true);
        while (!writing.IsCompleted)
        {
            _cluster.Time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        Assert.Equal(RequestResult.Timeout, (await writing).Outcome.Result);
        Assert.Equal([Verb.LeaderCompareAndSetOnce], _asked.Distinct());
        Assert.Single(_ids);
    }

    [Fact]
    public async Task A_failed_read_fails_the_write_at_once()
    {
        _read = ReplyStatus.Failed;
        var outcome = await WriteAsync(static value => value == "b", "a");

        Assert.Equal(RequestResult.Failure, outcome.Outcome.Result);
        Assert.Equal([Verb.LeaderBarrier, Verb.Read], _asked);
    }

    [Fact]
    public async Task A_read_from_an_overloaded_leader_is_retried_after_a_pause()
    {
        _read = ReplyStatus.Overloaded;
        var pending = WriteAsync(static value => value == "b", "a");
        Assert.Equal([Verb.LeaderBarrier, Verb.Read], _asked);
        for (var step = 0; step < 10_000 && !pending.IsCompleted; step++)
        {
            _cluster.Time.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Yield();
        }

        Assert.Equal(RequestResult.Timeout, (await pending).Outcome.Result);
        Assert.True(_asked.Count < 250, $"{_asked.Count} questions in two seconds");
    }

    [Fact]
    public async Task An_empty_write_whose_condition_holds_is_applied_after_the_read_alone()
    {
        var outcome = await WriteAsync(static value => value is null, null);

        Assert.True(outcome is { Outcome.IsSuccess: true, IsApplied: true });
        Assert.Equal([Verb.LeaderBarrier, Verb.Read], _asked);
    }

    bool ILiveness.IsAlive(NodeId node) => true;

    NodeId? ILeaderView.LeaderOf(GroupId group) => TestReplicas.Node(0);

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        Assert.Equal(TestReplicas.Node(0), target);
        _asked.Add(verb);
        if (verb == Verb.LeaderCompareAndSetOnce)
        {
            var head = new ByteReader(body[sizeof(ulong)..]);
            _ids.Add(RetryableWrite.Read(ref head).Id);
            Compare(CompareAndSet.Read(body[(sizeof(ulong) + RetryableWrite.Bytes)..]), sink, slot);
            return;
        }

        sink.OnReply(slot, verb == Verb.Read ? _read : ReplyStatus.Ok, verb == Verb.Read ? [.. new byte[ReadReply.HorizonBytes], .. Response()] : new LeaderReply(LeaderVerdict.Done).ToBytes());
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();

    private void Compare(CompareAndSet.Parts request, IReplySink sink, int slot)
    {
        _value = _changes.TryDequeue(out var change) ? change : _value;
        var rows = Response();
        var isEqual = ReadDigest.HashOf(rows) == request.Expected;
        if (isEqual)
        {
            _value = System.Text.Encoding.UTF8.GetString(request.Mutation);
        }

        sink.OnReply(slot, _compared, (isEqual ? new LeaderReply(LeaderVerdict.Done) : new LeaderReply(LeaderVerdict.Unequal, Rows: rows)).ToBytes());
    }

    /// <summary>Builds a read response that holds the value as the only column of one row.</summary>
    private byte[] Response()
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new ReadResponseWriter(bytes);
        if (_value is not null)
        {
            var row = new ArrayBufferWriter<byte>();
            var rowWriter = new RowWriter(row);
            rowWriter.SimpleColumn(new ColumnId(0), new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(1), Value = System.Text.Encoding.UTF8.GetBytes(_value) });
            rowWriter.Finish();
            writer.BeginPartition(new Token(0), "k"u8, Deletion.None);
            writer.Row(RowKey, row.WrittenSpan);
            writer.EndPartition(limited: false);
        }

        writer.Finish();
        return bytes.WrittenSpan.ToArray();
    }

    private static string? ValueIn(IReadOnlyList<PartitionRows> rows)
    {
        if (rows.Count == 0)
        {
            return null;
        }

        var reader = new RowReader(rows[0].Rows[0].Row.Span);
        Assert.True(reader.MoveNext());
        return System.Text.Encoding.UTF8.GetString(reader.Cell.Value);
    }

    private async Task<ConditionalOutcome> WriteAsync(Func<string?, bool> condition, string? written, bool expectsNothing = false)
    {
        var context = _cluster.Context with { Messenger = this, Liveness = this };
        var requests = new LeaderRequests(context, this, static _ => null, new LeaderOptions());
        var read = new ReadCommand { Table = TestCluster.TableId, NowSeconds = 1, PartitionKey = "k"u8.ToArray(), Token = new Token(0), Slices = [], Limit = 1 };
        var mutation = System.Text.Encoding.UTF8.GetBytes(written ?? "");
        var own = new OwnWrites(new MemberCatchUp(new(this, _cluster.Context.Distances), requests, this, _cluster.Time), _cluster.Context);
        var queues = new WaitQueues(context, new CoordinatorOptions { UsesWaitQueues = false });
        return await new ConditionalWriteCoordinator(context, requests, own, queues, _cluster.Counters).WriteAsync(new ConditionalRequest(
            _cluster.Keyspace, _cluster.Table, read, rows => condition(ValueIn(rows)) ? (ReadOnlyMemory<byte>?)mutation : null, expectsNothing, TimeSpan.FromSeconds(2)));
    }
}
