using System.Buffers;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Tests.Indexes;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests writes that were accepted, but must be refused by the time they leave the writer's queue.</summary>
public sealed class QueuedWritesTests
{
    private static readonly DeletionRules Rules = new(TimeSpan.FromDays(10), TimeSpan.FromMinutes(10));
    private static readonly CreationTime Cut = Rules.CutOf(Now);
    private static readonly CreationTime Before = new(Cut.Milliseconds - 1);
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };
    private readonly MerkleCounters _counters = new();

    private ReplicaGroup Group => _replica.Group;

    [Fact]
    public async Task A_mutation_is_refused_by_a_floor_that_rose_meanwhile()
    {
        var formed = Rules.FloorOf(Now);
        _replica.Hold = true;
        Assert.Null(_replica.Mutate(Mutation("a", formed, (RowKey(1), Value(1, "x")))));
        _replica.Hold = false;
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, new CreationTime(Now.Milliseconds + 1), null, default);

        _replica.Complete(_replica.Held.Dequeue());

        Assert.Equal(ReplyStatus.Stale, _replica.LastReply);
        Assert.Equal((0, 1), (_replica.Counters.MutationsApplied.Value, _replica.Counters.MutationsTooOld.Value));
        Assert.Empty(_replica.Read(Single("a", Slice(0, 9))).Partitions);

        // The pooled write object must not keep its refusal when it is reused.
        Assert.Equal(ReplyStatus.Ok, _replica.Mutate(Mutation("a", (RowKey(1), Value(1, "x")))));
    }

    [Fact]
    public void A_mutation_of_a_table_that_was_dropped_meanwhile_is_not_written()
    {
        _replica.Hold = true;
        Assert.Null(_replica.Mutate(Mutation("a", (RowKey(1), Value(1, "x")))));
        _replica.Truncate();
        _replica.Complete(_replica.Held.Dequeue());
        Assert.Equal(ReplyStatus.Stale, _replica.LastReply);
        Assert.Equal(0, _replica.Counters.MutationsApplied.Value);
    }

    [Fact]
    public async Task A_read_repair_is_refused_by_a_sweep_that_began_meanwhile()
    {
        await RaiseHorizonAsync();
        _replica.Hold = true;
        Assert.Null(_replica.Repair(Before, Mutation("a", (RowKey(1), Value(1, "x")))));
        _replica.Hold = false;
        await _replica.Horizons.BeginSweepAsync(Table, Group);

        _replica.Complete(_replica.Held.Dequeue());

        Assert.Equal(ReplyStatus.Stale, _replica.LastReply);
        Assert.Empty(_replica.Read(Single("a", Slice(0, 9))).Partitions);
    }

    [Theory]
    [InlineData(false, ReplyStatus.Ok, 1)]
    [InlineData(true, ReplyStatus.Failed, 0)]
    public async Task Rows_of_an_exchange_are_refused_by_a_sweep_that_began_meanwhile(bool sweeps, ReplyStatus expected, int rows)
    {
        await RaiseHorizonAsync();
        var handler = new CopiedRowsHandler(_replica, new LiveTables(_replica), _replica.Horizons.Index, _counters, NullLogger<CopiedRowsHandler>.Instance);
        _replica.Hold = true;
        handler.Handle(new Request(Second, Verb.TreeRepair, Repair(Before), long.MaxValue, new ReplyTo(_replica, 99)));
        _replica.Hold = false;
        if (sweeps)
        {
            await _replica.Horizons.BeginSweepAsync(Table, Group);
        }

        _replica.Complete(_replica.Held.Dequeue());

        Assert.Equal(expected, _replica.LastReply);
        Assert.Equal((rows, sweeps ? 1 : 0), (_counters.RowsRepaired.Value, _counters.RepairsRefused.Value));
        Assert.Equal(rows, _replica.Read(Single("a", Slice(0, 9))).Partitions.Count);
    }

    [Fact]
    public void Rows_of_an_exchange_are_refused_by_a_reset_of_floors_meanwhile()
    {
        var handler = new CopiedRowsHandler(
            _replica, new LiveTables(_replica), _replica.Horizons.Index, _counters, NullLogger<CopiedRowsHandler>.Instance);
        _replica.Hold = true;
        handler.Handle(new Request(Second, Verb.TreeRepair, Repair(Before), long.MaxValue, new ReplyTo(_replica, 99)));
        _replica.ResetFloors(Now);

        _replica.Complete(_replica.Held.Dequeue());

        Assert.Equal(ReplyStatus.Failed, _replica.LastReply);
        Assert.Empty(_replica.Read(Single("a", Slice(0, 9))).Partitions);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("floor")]
    [InlineData("placement")]
    [InlineData("drop")]
    public async Task Restored_rows_are_refused_like_a_mutation_by_a_change_meanwhile(string change)
    {
        var handler = new CopiedRowsHandler(
            _replica, new LiveTables(_replica), _replica.Horizons.Index, _counters, NullLogger<CopiedRowsHandler>.Instance);
        var repair = Repair(Rules.FloorOf(Now));
        byte[] withoutIncarnation = [.. repair[..8], .. repair[16..]];
        _replica.Hold = true;
        handler.Handle(new Request(Second, Verb.RestoreRows, withoutIncarnation, long.MaxValue, new ReplyTo(_replica, 99)));
        _replica.Hold = false;
        switch (change)
        {
            case "floor":
                await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, new CreationTime(Now.Milliseconds + 1), null, default);
                break;
            case "placement":
                _replica.ResetFloors(Rules.FloorOf(Now));
                break;
            case "drop":
                _replica.Drop();
                break;
        }

        _replica.Complete(_replica.Held.Dequeue());

        Assert.Equal(change == "nothing" ? ReplyStatus.Ok : ReplyStatus.Failed, _replica.LastReply);
    }

    [Fact]
    public async Task An_incomplete_replica_takes_a_copy_from_one_peer_at_a_time()
    {
        var handler = new CopiedRowsHandler(
            _replica, new LiveTables(_replica), _replica.Horizons.Index, _counters, NullLogger<CopiedRowsHandler>.Instance);
        var requests = 0UL;
        Assert.Equal((true, true), (Takes(Second), Takes(Third)));

        await _replica.Horizons.RecordDataLossAsync(1_000);
        Assert.Equal((true, false, true, true), (Takes(Second), Takes(Third), Takes(Second), Takes(Third, bytes: 1)));

        _replica.Time.Advance(TimeSpan.FromMilliseconds(CopyLeases.Milliseconds));
        Assert.Equal((true, false), (Takes(Third), Takes(Second)));

        // Rows from a backup need no copy lease, and are not counted as repaired.
        var (restored, repaired) = (Repair(Now, bytes: CopyLeases.PageBytesMin), _counters.RowsRepaired.Value);
        handler.Handle(
            new Request(Second, Verb.RestoreRows, [.. restored[..8], .. restored[16..]], long.MaxValue, new ReplyTo(_replica, 99)));
        Assert.Equal((ReplyStatus.Ok, repaired), (_replica.LastReply, _counters.RowsRepaired.Value));

        bool Takes(Model.Ids.NodeId sender, int bytes = CopyLeases.PageBytesMin)
        {
            var page = Repair(Before, _replica.Horizons.Index.IncarnationOf(Table, Partitioner.TokenOf(Key("a"))), bytes);
            handler.Handle(new Request(sender, Verb.TreeRepair, page, long.MaxValue, new ReplyTo(_replica, ++requests)));
            return _replica.LastReply == ReplyStatus.Ok;
        }
    }

    [Theory]
    [InlineData(false, RowsStored.WantedBytesMax)]
    [InlineData(true, 0)]
    public void Only_a_table_without_indexes_gets_large_pages(bool hasIndexes, int expected)
    {
        var tables = new IndexFixture(hasIndexes: hasIndexes).Tables;
        var handler = new CopiedRowsHandler(
            _replica, tables, _replica.Horizons.Index, _counters, NullLogger<CopiedRowsHandler>.Instance)
        {
            WantedBytes = static () => RowsStored.WantedBytesMax,
        };

        handler.Handle(new Request(Second, Verb.TreeRepair, Repair(Before), long.MaxValue, new ReplyTo(_replica, 99)));

        Assert.Equal(ReplyStatus.Ok, _replica.LastReply);
        Assert.Equal(expected, RowsStored.Read(_replica.LastBody).WantedBytes);
    }

    [Fact]
    public async Task A_loss_of_writes_is_reported_to_a_restore()
    {
        await _replica.Horizons.RecordDataLossAsync(1_000);

        new LastLossHandler(_replica.Horizons).Handle(new Request(Second, Verb.LastLoss, [], long.MaxValue, new ReplyTo(_replica, 99)));

        Assert.Equal(1_000, new ByteReader(_replica.LastBody).ReadInt64());
    }

    private async Task RaiseHorizonAsync() =>
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, PairCuts.None(3).Raise(0, 1, Cut).Raise(0, 2, Cut).Raise(1, 2, Cut), default);

    private static byte[] Repair(CreationTime horizon, long incarnation = 0, int bytes = 1)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(Table, Partitioner.TokenOf(Key("a")), Key("a"), key);
        key.Write(RowKey(1));
        var body = new ArrayBufferWriter<byte>();
        body.WriteInt64(horizon.Milliseconds);
        body.WriteInt64(incarnation);
        body.WriteUInt32(Table.Value);
        EntryList.Write(body, key.WrittenSpan, Value(1, new string('x', bytes)));
        return body.WrittenSpan.ToArray();
    }
}
