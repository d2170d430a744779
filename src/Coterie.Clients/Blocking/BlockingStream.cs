using Coterie.Clients.Cql;

namespace Coterie.Clients.Blocking;

/// <summary>A connection whose asynchronous methods make blocking calls on threads of its own. Only disposing it cancels them.</summary>
/// <remarks>A socket's own asynchronous operations complete on the thread pool.</remarks>
internal sealed class BlockingStream(Stream inner, WorkerThread reader) : Stream
{
    private readonly WorkerThread _writer = new("Coterie writer");

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public static Task<Stream> OpenAsync(CqlServer server, CancellationToken cancellationToken)
    {
        var reader = new WorkerThread("Coterie reader");
        return reader.CallAsync<Stream>(() => new BlockingStream(server.Open(cancellationToken), reader));
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(reader.CallAsync(() => inner.Read(buffer.Span)));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(_writer.CallAsync(() =>
        {
            inner.Write(buffer.Span);
            return buffer.Length;
        }));

    public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => inner.Write(buffer, offset, count);

    public override void Flush() => inner.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        inner.Dispose();
        base.Dispose(disposing);
    }
}
