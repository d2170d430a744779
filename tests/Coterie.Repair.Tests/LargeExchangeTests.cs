using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Messages;
using static Coterie.Repair.Tests.TestRows;

namespace Coterie.Repair.Tests;

/// <summary>With keys and rows of the maximum size, no message may exceed a frame and no exchange may exceed its memory limit.</summary>
[Integration]
public sealed class LargeExchangeTests : IAsyncDisposable
{
    private const int Rows = 160;
    private const int RowBytes = 1024 * 1024;

    /// <summary>The size limit of a reply with rows, plus the one row by which it may be exceeded.</summary>
    private const int PageBytes = (512 * 1024) + RowBytes + 1024;

    private readonly ReplicaPair _pair = new();

    public ValueTask DisposeAsync() => _pair.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_stay_within_a_few_megabytes_with_the_longest_keys(bool areRecent)
    {
        for (var id = 0; id < Rows; id++)
        {
            await _pair.Local.WriteAsync((LongKey(id), Value(2, "newer here")));
            await _pair.Peer.WriteAsync((LongKey(id), Value(1, "older there")));
        }

        if (!areRecent)
        {
            _pair.Settle();
        }

        await _pair.CompareAsync();

        Assert.Equal(Rows, _pair.Figures.RowsDifferent);
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
        Assert.InRange(_pair.LargestMessage, 1, Limits.TreeKeyBytesMax + (2 * Limits.DataKeyBytesMax));
    }

    [Fact]
    public async Task Large_recent_rows_are_resolved_before_they_exceed_the_memory_limit()
    {
        await LargeRowsAsync(40);
        var fetched = 0;
        var isFirst = true;
        _pair.Answered = (_, verb, bytes) => fetched += verb == Verb.RowFetch && isFirst ? bytes : 0;
        _pair.Waiting = () =>
        {
            isFirst = false;
            return Task.CompletedTask;
        };

        await _pair.CompareAsync();

        Assert.InRange(fetched, 16 * 1024 * 1024, (16 * 1024 * 1024) + (2 * RowBytes) + (2 * PageBytes));
        Assert.Equal(40, _pair.Figures.RowsDifferent);
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    [Fact]
    public async Task Neither_side_is_read_more_than_a_page_ahead_of_the_other()
    {
        await LargeRowsAsync(24);
        var ahead = 0;
        var furthest = 0;
        _pair.Answered = (node, verb, bytes) =>
        {
            ahead += verb != Verb.RowFetch ? 0 : _pair.IsPeer(node) ? -bytes : bytes;
            furthest = Math.Max(furthest, Math.Abs(ahead));
        };
        _pair.Waiting = async () =>
        {
            for (var id = 0; id < 24; id++)
            {
                await _pair.Peer.WriteAsync((Key(id), Large(id, timestamp: 2)));
            }
        };

        await _pair.CompareAsync();

        Assert.Equal(0, _pair.Figures.RowsSent);
        Assert.InRange(furthest, 1, 2 * PageBytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_is_asked_for_only_a_few_times_when_each_reply_holds_one_row(bool areRecent)
    {
        const int Count = 24;
        for (var id = 0; id < Count; id++)
        {
            await _pair.Local.WriteAsync((Key(id), Large(id, timestamp: 1)));
            await _pair.Peer.WriteAsync((Key(id), Large(id, timestamp: 2)));
        }

        if (!areRecent)
        {
            _pair.Settle();
        }

        var (keys, replies) = (0, 0);
        _pair.Asked = (verb, body) => keys += verb == Verb.RowFetch ? RowFetchRequest.Read(body).Keys.Count : 0;
        _pair.Answered = (node, verb, _) => replies += verb == Verb.RowFetch && _pair.IsPeer(node) ? 1 : 0;

        await _pair.CompareAsync();

        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
        Assert.InRange(keys, Count, 3 * replies);
    }

    private async Task LargeRowsAsync(int count)
    {
        for (var id = 0; id < count; id++)
        {
            await _pair.Local.WriteAsync((Key(id), Large(id, timestamp: 2)));
            await _pair.Peer.WriteAsync((Key(id), Large(id, timestamp: 1)));
        }
    }

    private static byte[] Large(int id, int timestamp) => Value(timestamp, new string((char)('a' + (id % 26)), RowBytes));
}
