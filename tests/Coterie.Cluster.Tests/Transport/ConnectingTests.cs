using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Cluster.Tests.Transport;

/// <summary>Tests of how a messenger opens connections, and of the reasons that it reports when it cannot.</summary>
public sealed class ConnectingTests : IAsyncLifetime
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly ClusterId OtherCluster = new(new Guid(9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9));

    private readonly PipeNetwork _network = new();
    private readonly FakeTimeProvider _time = new();
    private readonly TestNode _one;
    private readonly TestNode _two;

    public ConnectingTests() => (_one, _two) = (new TestNode(_network, _time, 1), new TestNode(_network, _time, 2));

    public async ValueTask InitializeAsync()
    {
        _one.Handle(Verb.Heartbeat, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, []));
        _two.Handle(Verb.Read, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, []));
        _two.Handle(Verb.MetadataPull, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, []));
        await _one.StartAsync();
        await _two.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _one.DisposeAsync();
        await _two.DisposeAsync();
        Assert.Empty(_one.Broken);
        Assert.Empty(_two.Broken);
    }

    /// <summary>The address book has the member's old address, and the member has announced a new one. Both are tried in turn.</summary>
    [Fact]
    public async Task A_member_that_has_moved_is_found_at_its_announced_address()
    {
        _one.Book[_two.Id] = TestNode.AddressOf(8);
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(_two.Id));
        var greeting = new Waiter();
        _two.Messenger.Send(_one.Id, Verb.Heartbeat, [], Second, greeting, 0);
        Assert.Equal(ReplyStatus.Ok, (await greeting.ReplyAsync()).Status);

        Assert.Equal(_two.Address, _one.Messenger.AnnouncedAddressOf(_two.Id));
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(_two.Id));
        _time.Advance(Second);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
    }

    [Fact]
    public async Task Only_pulls_of_metadata_are_sent_to_an_announced_node_that_is_not_a_member()
    {
        _one.Book.Remove(_two.Id);
        Assert.Equal(ReplyStatus.Ok, await _two.AskAsync(_one.Id, Verb.Heartbeat));

        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(_two.Id));
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id, Verb.MetadataPull));
    }

    /// <summary>An empty store fits any timeline, so the handshake passes. The peer never learns of the conflict.</summary>
    [Fact]
    public async Task A_connection_ends_once_an_empty_store_is_filled_from_another_timeline()
    {
        _two.Timeline = new Timeline(new Rollback(10, 0, Rollback.Declared));
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));

        (_one.Timeline, _one.Current, _two.Current) = (default(Timeline), new Epoch(2), new Epoch(2));

        Assert.NotEqual(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
    }

    [Fact]
    public async Task A_down_node_is_unreachable_at_once_and_reconnects_back_off()
    {
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(TestNode.IdOf(3)));
        Assert.Equal(1, _one.Messenger.Counters.ConnectFailures.Value);
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(TestNode.IdOf(3)));
        Assert.Equal(1, _one.Messenger.Counters.ConnectFailures.Value);
        _time.Advance(TimeSpan.FromMilliseconds(51));
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(TestNode.IdOf(3)));
        Assert.Equal(2, _one.Messenger.Counters.ConnectFailures.Value);
    }

    [Fact]
    public async Task A_non_member_is_unreachable() =>
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(TestNode.IdOf(77)));

    [Fact]
    public async Task An_inbound_connection_from_a_peer_ends_the_reconnect_backoff()
    {
        await using var three = new TestNode(_network, _time, 3);
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(three.Id));
        three.Handle(Verb.Read, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, []));
        await three.StartAsync();
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(three.Id));

        var greeted = new TaskCompletionSource<NodeId>();
        _one.Messenger.PeerGreeted += peer => greeted.TrySetResult(peer);
        three.Messenger.Send(_one.Id, Verb.Read, "x"u8, Second, new Waiter(), 0);
        Assert.Equal(three.Id, await greeted.Task);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(three.Id));
    }

    [Fact]
    public async Task Another_cluster_another_node_and_this_node_itself_are_refused()
    {
        await using var three = new TestNode(_network, _time, 3) { ClusterId = OtherCluster };
        await three.StartAsync();
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(three.Id));
        Assert.Equal(1, three.Messenger.Counters.Refusals.Value);

        _one.Book[TestNode.IdOf(8)] = _two.Address;
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(TestNode.IdOf(8)));

        await using var copy = new TestNode(_network, _time, 4, id: _one.Id);
        await copy.StartAsync();
        var waiter = new Waiter();
        _one.Messenger.SendTo(copy.Address, Verb.Read, "x"u8, Second, waiter, 0);
        Assert.Equal(ReplyStatus.Unreachable, (await waiter.ReplyAsync()).Status);
        Assert.Equal(3, _one.Messenger.Counters.Refusals.Value);
    }

    [Fact]
    public async Task The_reason_for_a_failed_connection_follows_what_answers_at_the_address()
    {
        var id = TestNode.IdOf(3);
        await ExpectAsync(ConnectFailureKind.NoAnswer);
        await using (var foreign = new TestNode(_network, _time, 3) { ClusterId = OtherCluster })
        {
            await foreign.StartAsync();
            await ExpectAsync(ConnectFailureKind.OtherCluster);
        }

        await using (await _network.ListenAsync(TestNode.AddressOf(3), static connection => connection.DisposeAsync().AsTask(), default))
        {
            await ExpectAsync(ConnectFailureKind.Closed);
        }

        await ExpectAsync(ConnectFailureKind.NoAnswer);
        await using var three = new TestNode(_network, _time, 3);
        await three.StartAsync();
        await ExpectAsync(null);

        async Task ExpectAsync(ConnectFailureKind? kind)
        {
            _time.Advance(2 * Second);
            await _one.AskAsync(id);
            Assert.Equal(kind, Assert.Single(_one.Messenger.Peers()).Failure?.Kind);
            Assert.Equal(kind, (await _one.Messenger.TryNewConnectionAsync(id, TestNode.AddressOf(3), Second))?.Kind);
        }
    }

    [Fact]
    public async Task A_frozen_peer_is_not_taken_for_one_that_closes_connections()
    {
        var accepted = new TaskCompletionSource();
        await _network.ListenAsync(TestNode.AddressOf(3), _ => Task.FromResult(accepted.TrySetResult()), CancellationToken.None);
        var waiter = new Waiter();
        _one.Messenger.Send(TestNode.IdOf(3), Verb.Read, "x"u8, 60 * Second, waiter, 0);
        await accepted.Task;

        _time.Advance(6 * Second);
        await waiter.ReplyAsync();

        Assert.Equal(ConnectFailureKind.NoAnswer, Assert.Single(_one.Messenger.Peers()).Failure?.Kind);
    }

    [Fact]
    public async Task Connections_with_a_foreign_protocol_or_no_handshake_are_closed()
    {
        var stranger = await _network.ConnectAsync(TestNode.AddressOf(9), _two.Address, CancellationToken.None);
        await stranger.Output.WriteAsync("GET / HTTP/1.1\r\n"u8.ToArray());
        Assert.True((await stranger.Input.ReadAsync()).IsCanceled);

        var silent = await _network.ConnectAsync(TestNode.AddressOf(9), _two.Address, CancellationToken.None);
        var end = silent.Input.ReadAsync().AsTask();
        _time.Advance(TimeSpan.FromSeconds(9));
        Assert.False(((PipeConnection)silent).IsAborted);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.True((await end).IsCanceled);
    }

    [Fact]
    public async Task A_peer_that_cannot_read_the_format_level_is_reported_as_too_old()
    {
        var level = _one.FormatLevel = FormatLevel.Newest.LeastWritten;
        await using var three = new TestNode(_network, _time, 3, programLevel: new FormatLevel(10));
        await three.StartAsync();

        Assert.Equal(
            new(ConnectFailureKind.Version, $"its version is too old: it reads format levels up to 10, and the cluster uses {level}"),
            await FailureAsync(three.Id));
    }

    [Fact]
    public async Task A_peer_with_a_wrong_clock_is_reported_with_the_difference()
    {
        await using var three = new TestNode(_network, new FakeTimeProvider(_time.GetUtcNow().AddHours(2)), 3);
        await three.StartAsync();

        Assert.Equal(
            new(ConnectFailureKind.Clock, "its clock is 120 minutes ahead of the connecting node's"), await FailureAsync(three.Id));
    }

    [Theory]
    [InlineData(false, ConnectFailureKind.NameLookup)]
    [InlineData(true, ConnectFailureKind.NoAnswer)]
    public async Task A_silent_peer_is_reported_as_a_failed_lookup_only_if_its_name_does_not_resolve(bool resolves, ConnectFailureKind kind)
    {
        var (id, address) = (TestNode.IdOf(3), TestNode.AddressOf(3));
        _one.Members[id] = new NodeInfo(id, address, address, address, "east", "a", []) { Name = new MemberName("three", address.Port) };
        _one.Names = new NameResolver(_ => Task.FromResult<IPEndPoint?>(resolves ? address : null), _time);

        Assert.Equal(kind, (await FailureAsync(id))?.Kind);
    }

    private async Task<ConnectFailure?> FailureAsync(NodeId target)
    {
        Assert.Equal(ReplyStatus.Unreachable, await _one.AskAsync(target));
        return Assert.Single(_one.Messenger.Peers()).Failure;
    }
}
