using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using static Coterie.Coordinator.Tests.TestRows;

namespace Coterie.Coordinator.Tests;

/// <summary>
/// Tests that the search for stored timestamps finds every kind of deletion. A write with a lower timestamp
/// than a deletion would be lost.
/// </summary>
public sealed class StoredTimestampsTests
{
    private const long DeletedAt = 20;

    private static readonly byte[] Header = EntryKey.Header.ToArray();

    private static readonly Dictionary<string, (byte[] Key, byte[] Row)[]> Deletions = new()
    {
        ["cell"] = [(RowKey(3), Tombstone(DeletedAt))],
        ["expired cell"] = [(RowKey(3), Expiring(DeletedAt, expiresAt: 1))],
        ["static cell"] = [([(byte)EntryKind.Static], Tombstone(DeletedAt))],
        ["row"] = [(RowKey(3), Deletion(DeletedAt))],
        ["range"] = [(Header, HasRanges()), (RangeKey(2, 4), Deletion(DeletedAt))],
        ["partition"] = [(Header, Deletion(DeletedAt))],
    };

    private readonly TestCluster _cluster = new();

    public static MatrixTheoryData<string, int, bool> Cases => new(Deletions.Keys, [0, 2], [false, true]);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_deletion_is_found_although_a_replica_lacks_it(string deleted, int staleReplica, bool hasLiveRow)
    {
        if (hasLiveRow)
        {
            await _cluster.WriteAsync(ConsistencyLevel.All, "a", (RowKey(9), Value(10, "tea")));
        }

        foreach (var replica in Enumerable.Range(0, 3).Except([staleReplica]))
        {
            _cluster.Plant(replica, "a", Deletions[deleted]);
        }

        Assert.Equal(DeletedAt, await NewestInPartitionAsync());
    }

    [Fact]
    public async Task A_deletion_is_found_after_a_full_page_of_rows()
    {
        var rows = Enumerable.Range(0, Limits.PageRowsMax + 10)
            .Select(static i => (new[] { (byte)EntryKind.Row, (byte)(i >> 8), (byte)i }, Value(10, "tea")));
        foreach (var some in rows.Append((RowKey(200), Deletion(DeletedAt))).Chunk(1_000))
        {
            await _cluster.WriteAsync(ConsistencyLevel.All, "a", some);
        }

        Assert.Equal(DeletedAt, await NewestInPartitionAsync());
    }

    [Fact]
    public async Task Deleted_rows_do_not_count_toward_the_limits_of_a_read_with_deletions()
    {
        _cluster.Plant(0, "a", (RowKey(1), Deletion(DeletedAt)), (RowKey(2), Value(10, "tea")), (RowKey(3), Value(10, "milk")));
        var (firstRow, all) = (TestCluster.Command("a").WithLimits(1, 1), _cluster.Requirement(ConsistencyLevel.All));

        var read = await _cluster.Reads.ReadAsync(
            new ReadRequest(_cluster.Keyspace, _cluster.Table, firstRow, all, TimeSpan.FromSeconds(1), WantReport: false)
            {
                WithDeletions = true,
            });

        Assert.Equal([RowKey(1), RowKey(2)], Assert.Single(read.Partitions).Rows.Select(static row => row.EntryKey.ToArray()));
    }

    [Theory]
    [InlineData(false, 5, 99)]
    [InlineData(false, 100, 100)]
    [InlineData(true, 5, DeletedAt)]
    [InlineData(true, 30, 30)]
    public async Task A_write_must_exceed_its_own_timestamp_and_the_stored_one(bool isBoundFarAhead, long own, long expected)
    {
        await _cluster.WriteAsync(ConsistencyLevel.All, "a", (RowKey(3), Deletion(DeletedAt)));
        var write = _cluster.Request(ConsistencyLevel.All, "a", (Header, Deletion(own)));
        var bound = new WriteTimestamp(isBoundFarAhead ? _cluster.Time.Microseconds() + TimeSpan.MicrosecondsPerHour : 99);

        var found = await new StoredTimestamps(_cluster.Reads, _cluster.Time).ToExceedAsync(write, bound, new WriteTimestamp(own));

        Assert.Equal(expected, found?.Microseconds);
    }

    private async Task<long?> NewestInPartitionAsync()
    {
        var write = _cluster.Request(ConsistencyLevel.All, "a", (Header, Deletion(1)));
        return (await new StoredTimestamps(_cluster.Reads, _cluster.Time).NewestUnderAsync(write, new WriteTimestamp(99)))?.Microseconds;
    }
}
