using System.Buffers;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Replica.Tests;

/// <summary>A large row is cached with its latest writes unmerged. A read of some columns must still match the store.</summary>
public sealed class LargeRowTests
{
    private static readonly ColumnId Number = new(1);
    private static readonly ColumnId Map = new(2);
    private static readonly ColumnId Text = new(3);
    private static readonly ColumnId[][] Selections = [[], [Number], [Map], [Text], [Number, Text]];

    private readonly ReplicaFixture _replica = new(rowCacheBytes: 64 << 20);
    private long _timestamp = 1;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Selected_columns_match_the_full_row_after_any_writes(int seed)
    {
        var random = new Random(seed);
        Apply((ref RowWriter writer) => Elements(ref writer, 0, 1_000, "value"));
        for (var round = 0; round < 400; round++)
        {
            var at = random.Next(1_000);
            switch (random.Next(60))
            {
                case 0:
                    Apply((ref RowWriter writer) => writer.RowDeletion(new Deletion(new WriteTimestamp(_timestamp), default)));
                    Apply((ref RowWriter writer) => Elements(ref writer, 0, 1_000, "again"));
                    break;
                case 1:
                    Apply((ref RowWriter writer) => writer.BeginCollection(Map, new Deletion(new WriteTimestamp(_timestamp), default)));
                    Apply((ref RowWriter writer) => Elements(ref writer, 0, 1_000, "again"));
                    break;
                case 2:
                    Apply((ref RowWriter writer) => writer.SimpleColumn(Number, new Cell { Kind = CellKind.Tombstone, Timestamp = new WriteTimestamp(_timestamp) }));
                    break;
                case 3:
                    Apply((ref RowWriter writer) => writer.SimpleColumn(Text,
                        new Cell { Kind = CellKind.Expiring, Timestamp = new WriteTimestamp(_timestamp), ExpiresAtSeconds = 1_001, TtlSeconds = 9 }));
                    break;
                case 4:
                    Apply((ref RowWriter writer) => writer.Marker(Plain("")));
                    break;
                case < 20:
                    Apply((ref RowWriter writer) => writer.SimpleColumn(random.Next(2) == 0 ? Number : Text, Plain("new")));
                    break;
                default:
                    Apply((ref RowWriter writer) => Elements(ref writer, at, at + 1, "one more"));
                    break;
            }

            foreach (var columns in Selections)
            {
                var command = ReplicaFixture.Some("a", columns, TestData.Only(1));
                var remembered = ReadReply.Decode(_replica.ReadRaw(ReplicaFixture.Request(command, ReadRequestHead.Brief)).Body);
                var read = ReadReply.Decode(_replica.ReadUnremembered(command, ReadRequestHead.Brief));
                Assert.Equal(Rows(read), Rows(remembered));
                Assert.True(remembered.IsBrief || !read.IsBrief);
            }
        }

        Assert.True(_replica.Rows.Lookups.Hits > 1_000, $"{_replica.Rows.Lookups}");
    }

    /// <summary>Otherwise other messages on the same connection, including heartbeats, would wait for the read.</summary>
    [Fact]
    public void A_large_row_is_not_read_on_the_receiving_thread()
    {
        Apply((ref RowWriter writer) => writer.SimpleColumn(Number, Plain("1")));
        Read();
        Assert.Equal(0, Scheduled(Read));
        Apply((ref RowWriter writer) => Elements(ref writer, 0, 5_000, "a value of some length"));
        Read();
        Assert.Equal(1, Scheduled(Read));

        void Read() => _replica.ReadRaw(ReplicaFixture.Request(ReplicaFixture.Some("a", [Number], TestData.Only(1)), ReadRequestHead.Brief));
    }

    private long Scheduled(Action read)
    {
        var before = _replica.Counters.ReadsScheduled.Value;
        read();
        return _replica.Counters.ReadsScheduled.Value - before;
    }

    private static IEnumerable<string> Rows(ReadResponse response) => response.Partitions.SelectMany(static partition => partition.Rows).Select(static row => Convert.ToHexString(row.Row.Span));

    private void Apply(RowContent content)
    {
        _timestamp++;
        var destination = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(destination);
        content(ref writer);
        writer.Finish();
        _replica.Apply("a", (TestData.RowKey(1), destination.WrittenSpan.ToArray()));
    }

    private void Elements(ref RowWriter writer, int from, int to, string value)
    {
        writer.BeginCollection(Map, Deletion.None);
        for (var i = from; i < to; i++)
        {
            writer.Element([(byte)(i >> 8), (byte)i], Plain(value));
        }
    }

    private Cell Plain(string value) => new() { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(_timestamp), Value = System.Text.Encoding.UTF8.GetBytes(value) };

    private delegate void RowContent(ref RowWriter writer);
}
