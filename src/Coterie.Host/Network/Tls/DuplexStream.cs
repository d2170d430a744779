using System.IO.Pipelines;

namespace Coterie.Host.Network.Tls;

/// <summary>Adapts a connection's two pipes to the single stream that TLS runs over.</summary>
/// <param name="turn">The handshake's CPU permit, acquired before received data is returned. Null if none is needed.</param>
internal sealed class DuplexStream(PipeReader input, PipeWriter output, HandshakePermit? turn = null) : AsyncStream
{
    private readonly Stream _input = input.AsStream(leaveOpen: true);
    private readonly Stream _output = output.AsStream(leaveOpen: true);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        turn is null or { IsOver: true } ? _input.ReadAsync(buffer, cancellationToken) : ReadInTurnAsync(turn, buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => _output.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => _output.FlushAsync(cancellationToken);

    private async ValueTask<int> ReadInTurnAsync(HandshakePermit handshake, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        handshake.Yield();
        var read = await _input.ReadAsync(buffer, cancellationToken);
        if (read > 0)
        {
            await handshake.TakeAsync(cancellationToken);
        }

        return read;
    }
}
