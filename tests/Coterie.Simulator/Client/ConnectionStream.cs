using System.Buffers;
using Coterie.Cluster.Transport;

namespace Coterie.Simulator.Client;

/// <summary>A simulated connection as a stream. The adapters of System.IO.Pipelines would continue on the thread pool.</summary>
internal sealed class ConnectionStream(INetworkConnection connection) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var bytes = (await connection.Input.ReadAsync(cancellationToken)).Buffer;
        bytes = bytes.Slice(0, Math.Min(bytes.Length, buffer.Length));
        var count = (int)bytes.Length;
        bytes.CopyTo(buffer.Span);
        connection.Input.AdvanceTo(bytes.End);
        return count;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        connection.Output.Write(buffer.Span);
        await connection.Output.FlushAsync(cancellationToken);
    }

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        connection.Abort();
        base.Dispose(disposing);
    }
}
