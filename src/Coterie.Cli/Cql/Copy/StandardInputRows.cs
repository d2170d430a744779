namespace Coterie.Cli.Cql.Copy;

/// <summary>Passes the input on, except for a last line of <c>\.</c>, with which rows for cqlsh end.</summary>
internal sealed class StandardInputRows(Stream input) : Stream
{
    /// <summary>The length of the mark with the line ends around it. This much is held back until the input ends.</summary>
    private const int HeldBytes = 5;

    private readonly byte[] _buffer = new byte[64 * 1024];
    private Memory<byte> _unread;
    private bool _hasEnded;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override int Read(byte[] buffer, int offset, int count)
    {
        if (!_hasEnded && _unread.Length <= HeldBytes)
        {
            _unread.CopyTo(_buffer);
            var room = _buffer.AsSpan(_unread.Length);
            _unread = _buffer.AsMemory(0, _unread.Length + input.ReadAtLeast(room, room.Length, throwOnEndOfStream: false));
            _hasEnded = _unread.Length < _buffer.Length;
            var text = _unread.TrimEnd("\r\n"u8);
            _unread = _hasEnded && text.Span.EndsWith("\n\\."u8) ? text[..^2] : _unread;
        }

        count = Math.Min(count, _unread.Length - (_hasEnded ? 0 : HeldBytes));
        _unread[..count].CopyTo(buffer.AsMemory(offset));
        _unread = _unread[count..];
        return count;
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
