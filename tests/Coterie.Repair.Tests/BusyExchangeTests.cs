using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using static Coterie.Repair.Tests.TestRows;

namespace Coterie.Repair.Tests;

/// <summary>An exchange under scattered writes reads the leaves that really differ, not those with a write in flight.</summary>
public sealed class BusyExchangeTests : IAsyncDisposable
{
    private readonly ReplicaPair _pair = new();

    public ValueTask DisposeAsync() => _pair.DisposeAsync();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Only_leaves_whose_writes_never_arrive_are_read(int lost)
    {
        await FillAsync();
        var writes = Enumerable.Range(0, 40).Select(static id => (Key(id), Value(2, "new"))).ToList();
        await _pair.Local.WriteAsync(writes);
        _pair.Waiting = () => _pair.Peer.WriteAsync(writes.Skip(lost));
        var leavesRead = 0;

        // Count only the reads of large ranges, because ranges of a few rows are read without waiting for writes in flight.
        _pair.Asked = (verb, body) =>
            leavesRead += verb == Verb.RowDifference && RowDifferenceRequest.Read(body).Digests.Length >= 64 ? 1 : 0;

        await _pair.CompareAsync();

        Assert.Equal((lost, lost), (leavesRead, (int)_pair.Figures.RowsSent));
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    [Fact]
    public async Task Busy_leaves_share_their_pauses_even_if_quiet_leaves_between_them_differ()
    {
        await FillAsync();
        await _pair.Local.WriteAsync(Enumerable.Range(0, 200).Select(static id => (Key(id), Value(2, "missed"))));
        _pair.Settle();
        await _pair.Local.WriteAsync(Enumerable.Range(200, 40).Select(static id => (Key(id), Value(2, "recent"))));
        var pauses = 0;
        _pair.Waiting = () => Task.FromResult(pauses++);

        await _pair.CompareAsync();

        Assert.InRange(pauses, 1, 12);
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    private async Task FillAsync()
    {
        foreach (var replica in new[] { _pair.Local, _pair.Peer })
        {
            await replica.WriteAsync(Enumerable.Range(0, 20_000).Select(static id => (Key(id), Value(1, "old"))));
        }

        _pair.Settle();
        await _pair.CompareAsync();
    }
}
