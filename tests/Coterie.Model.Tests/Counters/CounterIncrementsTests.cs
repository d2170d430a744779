using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Consistency;
using Coterie.Model.Counters;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Tests.Counters;

public sealed class CounterIncrementsTests
{
    private const long Late = 9_000_000;

    private static readonly byte[] Key = [0, 0, 0, 1];
    private static readonly byte[] First = [(byte)EntryKind.Row, 1];
    private static readonly byte[] Second = [(byte)EntryKind.Row, 2];
    private static readonly byte[] Own = CounterElement.KeyOf(new CountingId(new Guid(1, 0, 0, new byte[8])));
    private static readonly byte[] Other = CounterElement.KeyOf(new CountingId(new Guid(2, 0, 0, new byte[8])));
    private static readonly Guid Id = new(3, 0, 0, new byte[8]);
    private static readonly byte[] IdElement = CounterElement.KeyOf(Id);
    private static readonly byte[] OldIds = CounterElement.KeyOfFoldedIds.ToArray();
    private static readonly ColumnId Column = new(0);

    [Fact]
    public void The_replicas_own_sums_grow_by_all_increments()
    {
        var known = Known((First, Row((Other, 100, 50), (Own, 10, 40))));
        var written = Write(known, stamp: 60, Increment((First, 1), (Second, 2)), Increment((First, 5)), Increment((Second, -7)));
        Assert.Equal([Shown(First, Row((Own, 16, 60))), Shown(Second, Row((Own, -5, 60)))], written);
    }

    [Fact]
    public void Increments_may_come_in_any_order()
    {
        var known = Known((First, Row((Own, 10, 40))), (Second, Row((Own, 20, 40))));
        Assert.Equal([Shown(First, Row((Own, 11, 60))), Shown(Second, Row((Own, 22, 60)))], Write(known, stamp: 60, Increment((Second, 2)), Increment((First, 1))));
    }

    [Fact]
    public void The_static_row_is_incremented_like_other_rows()
    {
        var increment = Increment((EntryKey.Static.ToArray(), 2));
        var known = new PartitionRows { Token = default, PartitionKey = Key, Static = Row((Own, 5, 40)) };
        Assert.Equal([Shown(EntryKey.Static, Row((Own, 7, 60)))], Write(known, stamp: 60, increment));
        var increments = new CounterIncrements();
        increments.Add(increment);
        Assert.True(increments.Read(increment, 0).WithStatic);
        Assert.Empty(increments.Read(increment, 0).Slices);
    }

    [Fact]
    public void A_new_sum_is_later_than_the_last_and_than_deletions()
    {
        var deleted = new PartitionRows { Token = default, PartitionKey = Key, PartitionDeletion = new Deletion(new(Late), default) };
        Assert.All([Known((First, Row((Own, 0, Late)))), Known((First, Deleted(Late))), deleted], static known =>
        {
            var row = Convert.FromHexString(Assert.Single(Write(known, stamp: 60, Increment((First, 1)))).Split(' ')[1]);
            Assert.InRange(NewestTimestamp.Of(row).Microseconds, Late + 1, Late + 1_001);
        });
    }

    [Fact]
    public void After_a_deletion_sums_rise_with_the_clock_and_stay_below_a_deletion_in_flight()
    {
        var last = Late;
        for (var clock = Late + 2_000; clock < Late + (3 * SumTimestamp.LagMicroseconds); clock += 2_000)
        {
            var stamp = SumTimestamp.Of(new(Late), previous: WriteTimestamp.None, new(clock)).Microseconds;
            Assert.InRange(stamp, last + 1, Math.Max(Late + 2_002, clock - SumTimestamp.LagMicroseconds));
            last = stamp;
        }
    }

    [Fact]
    public void An_increment_with_an_id_is_written_once_under_that_id()
    {
        var increments = new CounterIncrements();
        increments.Add(Increment((First, 5)), Id);
        increments.Add(Increment((First, 5)), Id);
        var known = Known((First, Row((Own, 10, 40), (IdElement, 5, 50))));
        Assert.Equal([Shown(First, Row((IdElement, 5, 60)))], Write(known, increments, stamp: 60));
        increments.Add(Increment((First, 1)));
        Assert.Equal([Shown(First, Row((Own, 11, 60), (IdElement, 5, 60)))], Write(known, increments, stamp: 60));
    }

    [Theory]
    [InlineData(16, 50, true, true)]
    [InlineData(16, 49, true, false)]
    [InlineData(15, 50, true, false)]
    [InlineData(16, 50, false, false)]
    public void Old_ids_are_folded_by_one_replica(int ids, long before, bool owns, bool areFolded)
    {
        var old = OwnedByFirst(ids);
        var row = Row([(Own, 10, 40), .. old.Select(static key => (key, 5L, 49L)), (OldIds, 7, 45)]);
        var fold = new IdFold(owns ? 0 : 1, 3, new WriteTimestamp(before));
        var parts = Parts(Folded(fold, row));
        Assert.Equal(areFolded, fold.IsDue(row));
        Assert.DoesNotContain(Convert.ToHexString(Own), parts);
        Assert.Equal(areFolded ? 7 + (5 * ids) : null, parts.GetValueOrDefault(Convert.ToHexString(OldIds)));
        Assert.All(old, key => Assert.Equal(areFolded, parts.TryGetValue(Convert.ToHexString(key), out var value) && value is null));
    }

    [Fact]
    public void A_fold_repeats_the_tombstones_of_earlier_folds()
    {
        var old = OwnedByFirst(32);
        var row = Row([.. old.Select(static (key, i) => (key, 1L, i < 16 ? 49L : 59L))]);
        var first = Merged(row, Folded(new IdFold(0, 3, new WriteTimestamp(50)), row));

        // A replica that missed the first fold gets only the second.
        var parts = Parts(Merged(row, Folded(new IdFold(0, 3, new WriteTimestamp(60)), first)));

        Assert.All(old, key => Assert.Null(parts[Convert.ToHexString(key)]));
        Assert.Equal(32, parts[Convert.ToHexString(OldIds)]);
    }

    [Fact]
    public void A_deletion_that_a_fold_has_not_seen_removes_its_sum()
    {
        var row = Row([.. OwnedByFirst(16).Select(static key => (key, 1L, 49L))]);
        var folded = Folded(new IdFold(0, 3, new WriteTimestamp(50)), row);
        Assert.DoesNotContain(Parts(Merged(Merged(row, Deleted(50)), folded)), static part => part.Value is not null);
    }

    [Fact]
    public void A_retry_of_a_folded_id_counts_nothing()
    {
        var old = OwnedByFirst(16);
        var row = Row([.. old.Select(static key => (key, 1L, 49L))]);
        row = Merged(row, Folded(new IdFold(0, 3, new WriteTimestamp(50)), row));
        var increments = new CounterIncrements();
        increments.Add(Increment((First, 1)), new Guid(old[0].AsSpan(1), bigEndian: true));
        var retry = Convert.FromHexString(Assert.Single(Write(Known((First, row)), increments, stamp: long.MaxValue / 2)).Split(' ')[1]);
        Assert.Equal(16, Parts(Merged(row, retry)).Values.Sum());
    }

    [Fact]
    public void Ids_per_row_are_limited()
    {
        var ids = Enumerable.Range(1, Limits.CounterIdsMax).Select(static id => (CounterElement.KeyOf(new Guid(id, 0, 0, new byte[8])), 1L, 5L)).ToArray();
        Assert.True(CounterIncrements.IsFullOfIds(Row(ids)));
        Assert.False(CounterIncrements.IsFullOfIds(Row(ids[1..])));
        Assert.False(CounterIncrements.IsFullOfIds(Merged(Row(ids), Folded(new IdFold(0, 3, new WriteTimestamp(6)), Row(ids)))));
    }

    [Fact]
    public void Only_increments_are_accepted()
    {
        CounterIncrements.Validate(Increment((First, 1)));
        Assert.Throws<MalformedDataException>(() => CounterIncrements.Validate(Mutation((First, Deleted(5)))));
        Assert.Throws<MalformedDataException>(() => CounterIncrements.Validate(Mutation((EntryKey.Header.ToArray(), Row((Own, 1, 1))))));
        Assert.Throws<MalformedDataException>(() => CounterIncrements.Validate(Mutation((First, Simple()))));
    }

    [Fact]
    public void Elements_and_requests_match_their_golden_bytes()
    {
        Assert.Equal("0000000001000000000000000000000000", Convert.ToHexString(Own));
        var request = new ArrayBufferWriter<byte>();
        var plain = new CountRequest(new ReplicaRequirement(RequirementScope.LocalDatacenter, 2), null);
        plain.Write([0xAB], request);
        Assert.Equal("01010002AB", Convert.ToHexString(request.WrittenSpan));
        Assert.Equal(plain, CountRequest.Read(request.WrittenSpan));
        request.ResetWrittenCount();
        var withId = plain with { Id = new Guid(3, 0, 0, new byte[8]) };
        withId.Write([0xAB], request);
        Assert.Equal("0201000200000003000000000000000000000000AB", Convert.ToHexString(request.WrittenSpan));
        Assert.Equal(withId, CountRequest.Read(request.WrittenSpan));
        Assert.Equal("0100000003000000000000000000000000", Convert.ToHexString(CounterElement.KeyOf(withId.Id!.Value)));
        Assert.Throws<MalformedDataException>(() => CountRequest.Read([1, 3, 0, 1]));
        Assert.Throws<MalformedDataException>(() => CountRequest.Read([1, 0, 0, 0]));
    }

    private static string Shown(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row) => $"{Convert.ToHexString(key)} {Convert.ToHexString(row)}";

    private static List<string> Write(PartitionRows? known, long stamp, params byte[][] added)
    {
        var increments = new CounterIncrements();
        foreach (var one in added)
        {
            increments.Add(one);
        }

        return Write(known, increments, stamp);
    }

    private static List<string> Write(PartitionRows? known, CounterIncrements increments, long stamp)
    {
        var written = new ArrayBufferWriter<byte>();
        var clock = new WriteTimestamp(stamp + SumTimestamp.LagMicroseconds);
        increments.Write(known, Own, clock, new CreationTime(1), Increment((First, 1)), written);
        MutationReader.Validate(written.WrittenSpan);
        var rows = new List<string>();
        var reader = new MutationReader(written.WrittenSpan);
        while (reader.MoveNext())
        {
            rows.Add(Shown(reader.EntryKey, reader.Row));
        }

        return rows;
    }

    private static PartitionRows Known(params (byte[] Key, byte[] Row)[] rows) =>
        new() { Token = default, PartitionKey = Key, Rows = [.. rows.Select(static row => new RowEntry(row.Key, row.Row))] };

    private static byte[] Increment(params (byte[] Key, long Amount)[] rows) => Mutation([.. rows.Select(static row => (row.Key, Row(([0, 0, 0, 0], row.Amount, 5))))]);

    private static byte[] Mutation(params (byte[] Key, byte[] Row)[] rows)
    {
        var mutation = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(mutation, new StorageId(7), Partitioner.TokenOf(Key), new CreationTime(1), Key);
        foreach (var (key, row) in rows)
        {
            writer.Entry(key, row);
        }

        writer.Finish();
        return mutation.WrittenSpan.ToArray();
    }

    private static byte[] Row(params (byte[] Element, long Value, long Timestamp)[] elements)
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.BeginCollection(Column, Deletion.None);
        foreach (var (element, value, timestamp) in elements.OrderBy(static one => Convert.ToHexString(one.Element), StringComparer.Ordinal))
        {
            var bytes = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(bytes, value);
            writer.Element(element, new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(timestamp), Value = bytes });
        }

        writer.Finish();
        return row.WrittenSpan.ToArray();
    }

    /// <summary>Returns the row that folds old increment ids into one sum, or an empty array if no fold is due.</summary>
    private static byte[] Folded(IdFold fold, byte[] row)
    {
        var written = new ArrayBufferWriter<byte>();
        return fold.TryWrite(row, DateTimeOffset.UnixEpoch.AddSeconds(1), written) ? written.WrittenSpan.ToArray() : [];
    }

    private static byte[] Merged(byte[] left, byte[] right)
    {
        var merged = new ArrayBufferWriter<byte>();
        RowMerge.Merge(left, right, merged);
        return merged.WrittenSpan.ToArray();
    }

    /// <summary>Returns increment ids other than <see cref="Id"/>, in key order, that the first of three replicas is responsible for folding.</summary>
    private static List<byte[]> OwnedByFirst(int count) =>
        [.. Enumerable.Range(100, 1_000).Select(static id => CounterElement.KeyOf(new Guid(id, 0, 0, new byte[8]))).Where(static key => IdFold.OwnerOf(key, 3) == 0).Take(count)];

    /// <summary>The row's elements and their values. The value of a deleted element is null.</summary>
    private static Dictionary<string, long?> Parts(byte[] row)
    {
        var parts = new Dictionary<string, long?>(StringComparer.Ordinal);
        if (row.Length == 0)
        {
            return parts;
        }

        var reader = new RowReader(row);
        while (reader.MoveNext())
        {
            if (reader.Part == RowPart.Element)
            {
                parts.Add(Convert.ToHexString(reader.ElementKey), reader.Cell.Kind == CellKind.Plain ? CounterElement.Read(reader.Cell.Value) : null);
            }
        }

        return parts;
    }

    private static byte[] Deleted(long timestamp)
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.RowDeletion(new Deletion(new WriteTimestamp(timestamp), default));
        writer.Finish();
        return row.WrittenSpan.ToArray();
    }

    private static byte[] Simple()
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.SimpleColumn(Column, new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(1), Value = new byte[8] });
        writer.Finish();
        return row.WrittenSpan.ToArray();
    }
}
