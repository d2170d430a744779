using System.Net;
using System.Net.Sockets;
using Coterie.Clients.Cql;
using Coterie.Protocol;

namespace Coterie.Clients.Tests.Cql;

public sealed class NodeLinkTests : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly NodeLink _link;

    public NodeLinkTests()
    {
        _listener.Start();
        _link = new NodeLink((IPEndPoint)_listener.LocalEndpoint);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Callers_share_one_connection_until_it_breaks()
    {
        var (first, second) = (_link.GetAsync(Cancel), _link.GetAsync(Cancel));
        Assert.Null(_link.Current);
        using var accepted = await AcceptAsync();
        var connection = await first;
        Assert.False(_listener.Pending());
        Assert.Same(connection, await second);
        Assert.Same(connection, await _link.GetAsync(Cancel));
        Assert.Same(connection, _link.Current);

        accepted.Dispose();
        await connection.Closed;
        Assert.Null(_link.Current);
        await AssertOpensAnotherAsync();
    }

    [Fact]
    public async Task A_failed_attempt_fails_its_callers_and_the_next_use_tries_again()
    {
        var (first, second) = (_link.GetAsync(Cancel), _link.GetAsync(Cancel));
        (await _listener.AcceptTcpClientAsync(Cancel)).Dispose();
        await Assert.ThrowsAnyAsync<IOException>(() => first);
        await Assert.ThrowsAnyAsync<IOException>(() => second);
        await AssertOpensAnotherAsync();
    }

    [Fact]
    public async Task A_cancelled_attempt_is_not_kept()
    {
        using var cancel = new CancellationTokenSource();
        var attempt = _link.GetAsync(cancel.Token);
        using var silent = await _listener.AcceptTcpClientAsync(Cancel);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => attempt);
        await AssertOpensAnotherAsync();
    }

    [Fact]
    public async Task A_caller_that_stops_waiting_leaves_the_attempt_to_the_others()
    {
        var attempt = _link.GetAsync(Cancel);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _link.GetAsync(new CancellationToken(canceled: true)));
        using var accepted = await AcceptAsync();
        Assert.Same(await attempt, _link.Current);
    }

    [Fact]
    public async Task Closing_ends_the_connection_and_the_next_use_opens_another()
    {
        var attempt = _link.GetAsync(Cancel);
        using var accepted = await AcceptAsync();
        var connection = await attempt;
        await _link.CloseAsync();
        Assert.True(connection.Closed.IsCompleted);
        await AssertOpensAnotherAsync();
    }

    [Fact]
    public async Task Closing_does_not_wait_for_a_running_attempt_and_closes_it_later()
    {
        var attempt = _link.GetAsync(Cancel);
        Assert.True(_link.CloseAsync().IsCompleted);
        using var accepted = await AcceptAsync();
        await (await attempt).Closed.WaitAsync(TimeSpan.FromMinutes(1), Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        _listener.Dispose();
    }

    private async Task AssertOpensAnotherAsync()
    {
        var attempt = _link.GetAsync(Cancel);
        Assert.False(attempt.IsCompleted);
        using var accepted = await AcceptAsync();
        Assert.Same(await attempt, _link.Current);
    }

    /// <summary>Accepts a connection, and answers its STARTUP with READY.</summary>
    private async Task<TcpClient> AcceptAsync()
    {
        var client = await _listener.AcceptTcpClientAsync(Cancel);
        var header = new byte[FrameHeader.Size];
        await client.GetStream().ReadExactlyAsync(header, Cancel);
        await client.GetStream().ReadExactlyAsync(new byte[FrameHeader.Read(header).Length], Cancel);
        await client.GetStream().WriteAsync(new byte[] { 0x84, 0, header[2], header[3], (byte)Opcode.Ready, 0, 0, 0, 0 }, Cancel);
        return client;
    }
}
