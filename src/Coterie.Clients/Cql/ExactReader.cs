namespace Coterie.Clients.Cql;

/// <summary>Reads exact byte counts from a stream. It buffers, because many short responses often arrive together.</summary>
internal sealed class ExactReader(Stream stream)
{
    private const int BufferBytes = 16 * 1024;

    private readonly byte[] _buffer = new byte[BufferBytes];
    private Memory<byte> _unread;

    /// <exception cref="IOException">The connection broke, or the server closed it.</exception>
    public async ValueTask ReadAsync(Memory<byte> bytes, CancellationToken cancellationToken)
    {
        while (!bytes.IsEmpty)
        {
            if (_unread.IsEmpty)
            {
                // A read at least as large as the buffer goes straight to the destination.
                var isLong = bytes.Length >= BufferBytes;
                var received = await stream.ReadAsync(isLong ? bytes : _buffer, cancellationToken);
                if (received == 0)
                {
                    throw new IOException("The server closed the connection");
                }

                if (isLong)
                {
                    bytes = bytes[received..];
                    continue;
                }

                _unread = _buffer.AsMemory(0, received);
            }

            var count = Math.Min(bytes.Length, _unread.Length);
            _unread[..count].CopyTo(bytes);
            (bytes, _unread) = (bytes[count..], _unread[count..]);
        }
    }
}
