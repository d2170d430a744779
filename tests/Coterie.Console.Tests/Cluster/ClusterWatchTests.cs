using System.Net;
using Coterie.WebConsole.Cluster;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.WebConsole.Tests.Cluster;

/// <summary>Tests the loop that polls the nodes, with a fake clock.</summary>
public sealed class ClusterWatchTests : IAsyncLifetime
{
    private readonly ArmedTime _time = new();
    private FakeAdmin _node = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _node = await FakeAdmin.StartAsync(Cancel);

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task Nodes_are_polled_only_on_demand_and_viewers_share_one_poll()
    {
        await using var watch = Watch();
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(0, _node.Asked("/api/status"));

        var first = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => watch.NextAsync(0, Cancel)));
        Assert.All(first, moment => Assert.Same(first[0], moment));
        Assert.Equal(1, _node.Asked("/api/status"));

        // A caller within the same second gets the same snapshot.
        Assert.Same(first[0], await watch.NextAsync(0, Cancel));
        Assert.Equal(1, _node.Asked("/api/status"));
    }

    [Fact]
    public async Task The_second_poll_has_rates_and_the_ring_is_fetched_once()
    {
        await using var watch = Watch();
        var first = await watch.NextAsync(0, Cancel);
        Assert.Null(ClusterView.Of(first).Nodes[0].RequestsPerSecond);
        _node.Metrics = FakeAdmin.Counted(11);

        var second = await TurnedAsync(watch.NextAsync(first.Number, Cancel));

        Assert.Equal(10 / second.Answers[0].SecondsSinceBefore!.Value, ClusterView.Of(second).Nodes[0].RequestsPerSecond!.Value, 9);
        Assert.Null(second.Answers[0].Before!.Before);
        Assert.Equal(1, _node.Asked("/api/ring"));
    }

    [Fact]
    public async Task A_node_that_was_started_again_has_no_rates_at_first()
    {
        await using var watch = Watch();
        var first = await watch.NextAsync(0, Cancel);
        _node.Status = _node.Status with { ProcessId = 9, UptimeSeconds = 1 };
        Assert.Null((await TurnedAsync(watch.NextAsync(first.Number, Cancel))).Answers[0].Before);
    }

    [Fact]
    public async Task Members_go_by_their_short_names_and_a_placeholder_is_not_shown()
    {
        var own = _node.Status.Nodes[0] with { ShortName = "db-0" };
        var displaced = own with { Id = "other", ShortName = "db-1", PeerAddress = "0.0.0.0:1", CqlAddress = "0.0.0.0:1" };
        _node.Status = _node.Status with { Nodes = [own, displaced] };
        _node.Peers[displaced.Id] = _node.Status with { Node = displaced.Id };
        await using var watch = Watch();

        var nodes = ClusterView.Of(await watch.NextAsync(0, Cancel)).Nodes;

        Assert.Equal([("db-0", own.CqlAddress), ("db-1", null)], nodes.Select(static node => (node.Name, node.CqlAddress)));
    }

    [Fact]
    public async Task Remote_nodes_are_polled_through_the_consoles_local_node()
    {
        // Each node binds its admin address to loopback, so all report the same one.
        _node.Status = FakeSnapshots.Status(1, 3) with { Nodes = [.. Enumerable.Range(1, 3).Select(i => FakeSnapshots.Peer(i, true) with { AdminAddress = $"{_node.Address}" })] };
        _node.Peers[FakeSnapshots.Id(2)] = FakeSnapshots.Status(2, 3);
        _node.Peers[FakeSnapshots.Id(3)] = FakeSnapshots.Status(3, 3);
        await using var watch = Watch();

        var report = ClusterView.Of(await watch.NextAsync(0, Cancel));

        Assert.Equal([FakeSnapshots.Id(1), FakeSnapshots.Id(2), FakeSnapshots.Id(3)], report.Nodes.Select(static node => node.Id));
        Assert.Equal("All 3 nodes are up, and they all agree.", report.Sentence);
    }

    [Fact]
    public async Task Peers_of_an_earlier_version_are_polled_directly_and_unreachable_ones_are_reported()
    {
        await using var peer = await FakeAdmin.StartAsync(Cancel);
        peer.Status = FakeSnapshots.Status(2, 3);
        _node.Status = FakeSnapshots.Status(1, 3) with
        {
            Nodes =
            [
                FakeSnapshots.Peer(1, true),
                FakeSnapshots.Peer(2, true) with { AdminAddress = $"{peer.Address}" },
                FakeSnapshots.Peer(3, true) with { AdminAddress = "127.0.0.1:1" },
                FakeSnapshots.Peer(4, true) with { AdminAddress = $"{peer.Address}" },
            ],
        };
        await using var watch = Watch();

        var moment = await watch.NextAsync(0, Cancel);

        Assert.Equal(["this node", "127.0.0.2:9042", "127.0.0.3:9042", "127.0.0.4:9042"], moment.Answers.Select(static answer => answer.Name));
        Assert.Equal([true, true, false, false], moment.Answers.Select(static answer => answer.Problem is null));
        Assert.StartsWith("another node answers at", moment.Answers[3].Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_can_be_cancelled_and_disposal_ends_all_waits()
    {
        var watch = Watch();
        var first = await watch.NextAsync(0, Cancel);
        using var leaving = new CancellationTokenSource();
        var left = watch.NextAsync(first.Number, leaving.Token);
        var stayed = watch.NextAsync(first.Number, Cancel);
        leaving.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => left);
        await watch.DisposeAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => stayed);
    }

    private ClusterWatch Watch() => new(new ConsoleCluster([new ConsoleNode("this node", new IPEndPoint(IPAddress.Loopback, 1), _node.Address)]), _time);

    /// <summary>Advances the clock once the loop has started its timer, and returns the next snapshot.</summary>
    private async Task<ClusterSnapshot> TurnedAsync(Task<ClusterSnapshot> next)
    {
        await _time.Armed.Task.WaitAsync(Cancel);
        _time.Advance(TimeSpan.FromSeconds(2));
        return await next;
    }

    /// <summary>A fake clock that signals when its first timer is created.</summary>
    private sealed class ArmedTime : FakeTimeProvider
    {
        public TaskCompletionSource Armed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Armed.TrySetResult();
            return timer;
        }
    }
}
