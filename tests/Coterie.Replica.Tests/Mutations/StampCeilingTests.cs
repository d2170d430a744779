using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Mutations;

/// <summary>Tests how requests raise the timestamp ceilings of a replica that starts with a new store.</summary>
public sealed class StampCeilingTests
{
    private readonly ReplicaFixture _replica = new();
    private ClockStamps _stamps;
    private ulong _requests;

    public StampCeilingTests() => _stamps = new ClockStamps(new LocalState(_replica.Engine, _replica));

    [Fact]
    public void Only_stamped_writes_wait_until_the_ceiling_is_known()
    {
        Assert.Equal((ReplyStatus.Overloaded, ReplyStatus.Ok), (Write(100), Write(100, Verb.Mutate)));
        _stamps.Learn(default);
        Assert.Equal(ReplyStatus.Ok, Write(100));
    }

    [Fact]
    public void A_reply_reports_a_newer_stamp_but_not_a_clients_timestamp()
    {
        _stamps.Learn(default);
        Write(500, Verb.Mutate);
        Write(100);
        Assert.Empty(_replica.LastBody!);
        Write(90);
        Assert.Equal(new WriteTimestamp(100), StampedWrites.ReadNewer(_replica.LastBody));
    }

    [Fact]
    public void The_ceiling_of_a_write_that_failed_is_stored_with_the_next()
    {
        _stamps.Learn(default);
        _replica.Hold = true;
        Write(100);
        var failed = _replica.Held.Dequeue();
        failed.AppendTo(new StorageBatch());
        failed.Completed(WriteResult.Failed);
        _replica.Hold = false;

        Write(101);

        Assert.InRange(Restart().GreatestOf(Table).Microseconds, 101, long.MaxValue);
    }

    [Fact]
    public async Task A_tables_own_ceiling_only_rises_and_a_restart_knows_it()
    {
        await _replica.Engine.RaiseFormatAsync(StampCeilings.Since);
        _stamps.Learn(default);
        Raise(500);
        Raise(400);
        Assert.Equal((true, 500, 0), (Restart().AreKnown, _stamps.GreatestOf(Table).Microseconds, _stamps.GreatestOf(new(8)).Microseconds));

        var batch = new StorageBatch();
        _stamps.Adopt(Table, new WriteTimestamp(500), batch);
        Assert.Equal(0, batch.Count);
    }

    [Fact]
    public async Task One_tables_ceiling_does_not_make_the_shared_one_known()
    {
        await _replica.Engine.RaiseFormatAsync(StampCeilings.Since);
        Assert.Equal(ReplyStatus.Ok, Raise(500));
        Assert.False(Restart().AreKnown);
    }

    [Fact]
    public void Before_tables_have_ceilings_a_raise_is_stored_in_the_shared_one()
    {
        Assert.Equal(ReplyStatus.Ok, Raise(500));
        Assert.Equal(500, Restart().Ceiling.Microseconds);
    }

    [Fact]
    public void A_raise_is_acknowledged_only_if_it_is_durable_and_routed_by_the_current_ring()
    {
        _replica.WriterIsFull = true;
        Assert.Equal((ReplyStatus.Overloaded, ReplyStatus.Ok), (Raise(500), Raise(0)));

        (_replica.WriterIsFull, _replica.Hold) = (false, true);
        Raise(500);
        var failed = _replica.Held.Dequeue();
        failed.AppendTo(new StorageBatch());
        failed.Completed(WriteResult.Failed);
        Assert.Equal(ReplyStatus.Failed, _replica.LastReply);

        _replica.Hold = false;
        Assert.Equal(ReplyStatus.Ok, Raise(500));
        _replica.Change(static metadata => metadata with { Ring = metadata.Ring with { LeastPlaced = new Epoch(1) } });
        Assert.Equal(ReplyStatus.Moved, Raise(600));
    }

    private ClockStamps Restart()
    {
        _stamps = new ClockStamps(new LocalState(_replica.Engine, _replica));
        _stamps.Load();
        return _stamps;
    }

    private ReplyStatus? Write(long timestamp, Verb verb = Verb.MutateStamped) => Send(
        new MutationHandler(_replica.Context, _replica, _stamps, NullLogger<MutationHandler>.Instance),
        verb,
        Mutation("a", (RowKey(1), Value(timestamp, "x"))));

    private ReplyStatus? Raise(long ceiling) => Send(
        new StampCeilingHandler(_stamps, _replica.Context.Tables, _replica),
        Verb.StampCeilings,
        new StampCeilings([(Table, new WriteTimestamp(ceiling))]).ToBytes());

    private ReplyStatus? Send(IRequestHandler handler, Verb verb, byte[] body)
    {
        handler.Handle(new Request(Second, verb, body, long.MaxValue, new ReplyTo(_replica, ++_requests)));
        return _replica.LastReply;
    }
}
