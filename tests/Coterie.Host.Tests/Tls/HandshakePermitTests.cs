using System.IO.Pipelines;
using Coterie.Host.Network.Tls;

namespace Coterie.Host.Tests.Tls;

public sealed class HandshakePermitTests
{
    [Fact]
    public async Task A_handshake_needs_a_permit_to_process_input_and_releases_it_while_awaiting_more()
    {
        using var places = new SemaphoreSlim(1);
        await using var first = new Side(places);
        await using var second = new Side(places);
        await first.SendAsync();
        await second.SendAsync();

        Assert.Equal(1, await first.ReadAsync(CancellationToken.None));
        var waiting = second.ReadAsync(CancellationToken.None);
        Assert.False(waiting.IsCompleted);

        var silent = first.ReadAsync(CancellationToken.None);
        Assert.Equal(1, await waiting);
        second.Turn.End();
        await first.SendAsync();
        Assert.Equal(1, await silent);

        // A connection that has finished its handshake needs no permit.
        await second.SendAsync();
        Assert.Equal(1, await second.ReadAsync(CancellationToken.None));
    }

    [Fact]
    public async Task A_cancelled_wait_leaves_the_permit_to_other_handshakes()
    {
        using var places = new SemaphoreSlim(1);
        await using var first = new Side(places);
        await using var second = new Side(places);
        await first.SendAsync();
        await second.SendAsync();
        await first.ReadAsync(CancellationToken.None);

        using var end = new CancellationTokenSource();
        var waiting = second.ReadAsync(end.Token);
        end.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        second.Turn.End();
        Assert.Equal(0, places.CurrentCount);
        first.Turn.End();
        Assert.Equal(1, places.CurrentCount);
    }

    private sealed class Side : IAsyncDisposable
    {
        private readonly Pipe _sent = new();
        private readonly DuplexStream _stream;

        public Side(SemaphoreSlim places)
        {
            Turn = new HandshakePermit(places);
            _stream = new DuplexStream(_sent.Reader, new Pipe().Writer, Turn);
        }

        public HandshakePermit Turn { get; }

        public async Task SendAsync() => await _sent.Writer.WriteAsync(new byte[1]);

        public async Task<int> ReadAsync(CancellationToken cancellationToken) => await _stream.ReadAsync(new byte[1], cancellationToken);

        public ValueTask DisposeAsync() => _stream.DisposeAsync();
    }
}
