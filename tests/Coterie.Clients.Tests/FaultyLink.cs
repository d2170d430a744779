using System.Buffers.Binary;
using System.Text;
using Coterie.Clients.Nodes;
using Coterie.Protocol;

namespace Coterie.Clients.Tests;

/// <summary>Stands between a client and real nodes. It counts the requests of interest, and can replace the response to the next one.</summary>
/// <remarks>These are all EXECUTEs and BATCHes, and the QUERYs that do not read system tables or choose the keyspace.</remarks>
internal sealed class FaultyLink
{
    private Func<byte[], byte[]?>? _replace;
    private int _requests;

    public int Requests => _requests;

    public CoterieClient Connect(CoterieClientOptions options)
    {
        var real = ClientEnvironment.Real(options);
        return new CoterieClient(options, real with { OpenAsync = async (address, cancel) => new Link(this, await real.OpenAsync(address, cancel)) });
    }

    /// <param name="replace">Gets the response frame. Returns the bytes that the client gets instead, or null to break the connection.</param>
    public void ReplaceNext(Func<byte[], byte[]?> replace) => (_replace, _requests) = (replace, 0);

    private sealed class Link(FaultyLink owner, Stream inner) : Stream
    {
        private (short Stream, Func<byte[], byte[]?> Replace)? _doomed;
        private Memory<byte> _unread;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            for (var rest = buffer.Span; !rest.IsEmpty; rest = rest[(FrameHeader.Size + FrameHeader.Read(rest).Length)..])
            {
                var header = FrameHeader.Read(rest);
                var body = Encoding.Latin1.GetString(rest.Slice(FrameHeader.Size, header.Length));
                if (header.Opcode is Opcode.Execute or Opcode.Batch
                    || (header.Opcode == Opcode.Query && !body.Contains("FROM system", StringComparison.Ordinal) && !body.Contains("USE ", StringComparison.Ordinal)))
                {
                    Interlocked.Increment(ref owner._requests);
                    _doomed = Interlocked.Exchange(ref owner._replace, null) is { } replace ? (header.Stream, replace) : _doomed;
                }
            }

            return inner.WriteAsync(buffer, cancellationToken);
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            while (_unread.IsEmpty)
            {
                var frame = new byte[FrameHeader.Size];
                await inner.ReadExactlyAsync(frame, cancellationToken);
                Array.Resize(ref frame, FrameHeader.Size + BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(5)));
                await inner.ReadExactlyAsync(frame.AsMemory(FrameHeader.Size), cancellationToken);
                _unread = frame;
                if (_doomed is var (stream, replace) && stream == FrameHeader.Read(frame).Stream)
                {
                    (_doomed, _unread) = (null, replace(frame) ?? throw new IOException("The response was lost"));
                }
            }

            var count = Math.Min(buffer.Length, _unread.Length);
            _unread[..count].CopyTo(buffer);
            _unread = _unread[count..];
            return count;
        }

        public override void Flush() => throw new NotSupportedException();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
