using System.IO.Pipelines;

namespace Coterie.Host.Network.Tls;

/// <summary>Adapts a connection's two pipes to the single stream that TLS runs over.</summary>
/// <param name="turn">The handshake's CPU permit, acquired before received data is returned. Null if none is needed.</param>
internal sealed class DuplexStream(PipeReader input, PipeWriter output, HandshakePermit? turn = null) : Stream
{
    private readonly Stream _input = input.AsStream(leaveOpen: true);
    private readonly Stream _output = output.AsStream(leaveOpen: true);

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        turn is null or { IsOver: true } ? _input.ReadAsync(buffer, cancellationToken) : ReadInTurnAsync(turn, buffer, cancellationToken);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) => ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => _output.WriteAsync(buffer, cancellationToken);

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) => _output.WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => _output.FlushAsync(cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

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

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
