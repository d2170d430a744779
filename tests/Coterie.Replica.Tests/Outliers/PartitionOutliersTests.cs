using System.Buffers.Binary;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Replica.Outliers;
using Coterie.Replica.Tests.Merkle;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Replica.Tests.Outliers;

public sealed class PartitionOutliersTests : IAsyncDisposable
{
    private readonly TreeFixture _replica = new();
    private readonly HeardLines _log = new();

    public ValueTask DisposeAsync() => _replica.DisposeAsync();

    [Fact]
    public void A_hot_partition_is_reported_once()
    {
        var outliers = Outliers(new OutlierOptions { HotPerSecond = 100 });
        for (var window = 0; window < 3; window++)
        {
            for (var i = 0; i < 20_000; i++)
            {
                Look(outliers, i % 4 == 0 ? 5 : 1_000 + i);
            }

            _replica.Time.Advance(HotPartitions.Window);
        }

        var hot = Assert.Single(outliers.HotPartitions);
        Assert.Equal(("ks", "t", "k = 5"), (hot.Keyspace, hot.Table, hot.Key));
        Assert.InRange(hot.Value, 400, 600);
        Assert.InRange(hot.Share, 0.2, 0.3);
        Assert.Equal(2, outliers.HotSeen.Value);
        Assert.Matches(@"^A partition of ks.t is hot \(token -7509452495886106294\): \d+ requests a second, 2\d % of this node's$", Assert.Single(Lines));
        _replica.Time.Advance(TimeSpan.FromHours(2));
        Assert.Empty(outliers.HotPartitions);
    }

    [Fact]
    public void A_node_with_little_to_do_has_no_hot_partition()
    {
        var outliers = Outliers(new OutlierOptions { HotPerSecond = 100 });
        for (var i = 0; i < 10_000; i++)
        {
            Look(outliers, 5);
            _replica.Time.Advance(TimeSpan.FromMilliseconds(20));
        }

        Assert.Empty(outliers.HotPartitions);
    }

    [Fact]
    public void Reads_of_deleted_rows_are_counted_and_logged_once_a_minute_per_table()
    {
        var outliers = Outliers(new OutlierOptions { DeletedRows = 10 });
        outliers.Read(TreeFixture.Table, Key(1), 9);
        for (var key = 0; key < 2 * OutlierList.Max; key++)
        {
            outliers.Read(TreeFixture.Table, Key(key), 10 + key);
        }

        outliers.Read(TreeFixture.Table, [], 1_000);
        Assert.Equal((2 * OutlierList.Max) + 1, outliers.ReadsOfDeleted.Value);
        Assert.Equal(["A read of ks.t (token -3485513579396041028) skipped 10 deleted rows"], Lines);
        Assert.Equal(OutlierList.Max, outliers.DeletedRows.Count);
        Assert.Equal(("", 1_000), (outliers.DeletedRows[0].Key, outliers.DeletedRows[0].Value));
        _replica.Time.Advance(TimeSpan.FromMinutes(1));
        outliers.Read(TreeFixture.Table, Key(1_000), 1_001);
        Assert.Equal(2, Lines.Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    [InlineData(5_000)]
    public async Task Huge_partitions_are_found_among_small_ones_and_forgotten_when_they_have_shrunk(int rows)
    {
        const int Bytes = 1_000_000;
        _replica.Write(Enumerable.Range(0, 5_000));
        Fill(7, rows, Bytes / rows);
        Fill(4_999, rows, Bytes / rows);
        Fill(8, rows, Bytes / rows / 3);
        await _replica.KeepUntilAsync(() => _replica.Leaves.Survey.Describe(TreeFixture.Table.Value).Dirty == 0);
        var options = new OutlierOptions { HugeBytes = Bytes };
        var outliers = Outliers(options);
        await using var sizes = new PartitionSizes(_replica.Engine, _replica.Leaves, new LiveTables(_replica), outliers, options, _replica.Time, NullLogger<PartitionSizes>.Instance);
        await sizes.ReadAsync();
        Assert.Equal(["k = 4999", "k = 7"], outliers.HugePartitions.Select(static one => one.Key).Order());
        Assert.All(outliers.HugePartitions, static one => Assert.InRange(one.Value, Bytes, 2 * Bytes));
        Assert.Matches(@"^A partition of ks.t is huge \(token -?\d+\): \d MiB on the disk$", Assert.Single(Lines));

        _replica.Truncate();
        _replica.Time.Advance(options.SizesInterval);
        await sizes.ReadAsync();
        Assert.Empty(outliers.HugePartitions);
    }

    private List<string> Lines => _log.Lines;

    private static byte[] Key(int id)
    {
        var key = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(key, id);
        return key;
    }

    private static void Look(PartitionOutliers outliers, int id) => outliers.Requests.Observe(TreeFixture.Table, Partitioner.TokenOf(Key(id)), Key(id));

    private PartitionOutliers Outliers(OutlierOptions options) => new(options, new LiveTables(_replica), _replica.Time, _log);

    private void Fill(int id, int rows, int bytes)
    {
        var key = TreeFixture.Key(id);
        var entries = Enumerable.Range(0, rows).Select(i => ((byte[])[.. key, (byte)(i >> 8), (byte)i], TestData.Value(1, new string('x', bytes))));
        foreach (var some in entries.Chunk(1_000))
        {
            Assert.Equal(ReplyStatus.Ok, _replica.Ask(Verb.TreeRepair, TreeFixture.Repair(some)).Status);
        }
    }

    private sealed class HeardLines : ILogger<PartitionOutliers>
    {
        public List<string> Lines { get; } = [];

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) => Lines.Add(formatter(state, exception));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;
    }
}
