using System.Text;
using Coterie.Model;

namespace Coterie.Tools.Csv;

/// <summary>
/// Reads CSV records and gives them in UTF-8, using only as much memory as the largest record needs. Lines may end with LF, CR LF or CR.
/// Blank records are skipped.
/// </summary>
/// <remarks>
/// An unclosed quote would turn the rest of the file into one record. So if a record's quotes are malformed, only its first line is
/// returned, with a <see cref="Problem"/>, and reading resumes on the next line.
/// </remarks>
internal sealed class CsvReader(TextReader source, CsvDialect dialect)
{
    private const int BufferBytes = 256 * 1024;
    private const int BlockChars = 1_024;
    private const int BlockBytesMax = 3 * (BlockChars + 1);

    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private byte[] _buffer = new byte[BufferBytes];
    private CsvFields _fields = new(dialect);
    private CsvDialect _dialect = dialect;
    private int _start;
    private int _end;
    private int _rawLength;
    private bool _hasEnded;
    private long _nextLine = 1;

    /// <summary>The line on which the current record starts, counted from 1.</summary>
    public long Line { get; private set; }

    /// <summary>Why the current record could not be split into fields, or null if it could.</summary>
    public string? Problem { get; private set; }

    public int FieldCount => _fields.Count;

    /// <summary>The record as it was written, without its line end.</summary>
    public ReadOnlySpan<byte> Raw => _buffer.AsSpan(_start - _rawLength, _rawLength).TrimEnd("\r\n"u8);

    public bool EndsWithCarriageReturn => _buffer.AsSpan(_start - _rawLength, _rawLength)[Raw.Length..].Contains((byte)'\r');

    /// <summary>
    /// Returns a sample from the start of the file; call it before reading any record. The sample ends with a whole record, or with a whole
    /// line if its quotes are malformed in this dialect.
    /// </summary>
    public ReadOnlyMemory<byte> Peek()
    {
        while (!_hasEnded && _end < Limits.RowBytesMax && _fields.Read(_buffer.AsSpan(_start, _end - _start), isLast: false, out _) == CsvOutcome.NeedsMore)
        {
            Fill();
        }

        var (sample, whole, outcome) = (_buffer.AsMemory(_start, _end - _start), 0, CsvOutcome.Record);
        while (!_hasEnded && (outcome = _fields.Read(sample.Span[whole..], isLast: false, out var length)) == CsvOutcome.Record)
        {
            whole += length;
        }

        return _hasEnded ? sample : sample[..(outcome == CsvOutcome.NeedsMore && whole > 0 ? whole : sample.Span.LastIndexOfAny((byte)'\n', (byte)'\r') + 1)];
    }

    /// <summary>Sets the dialect for all following records.</summary>
    public void Use(CsvDialect found) => (_fields, _dialect) = (new CsvFields(found), found);

    /// <summary>Returns a field without its quotes. The span is valid until the next call.</summary>
    public ReadOnlySpan<byte> Field(int index, out bool isQuoted) =>
        _dialect.NullMarker is not null && RawField(index, out isQuoted) is var raw && _dialect.IsNullMarker(raw, isQuoted)
            ? raw
            : _fields.Get(_buffer.AsSpan(_start - _rawLength, _rawLength), index, out isQuoted);

    /// <summary>Returns a field without its quotes, but with its escapes.</summary>
    public ReadOnlySpan<byte> RawField(int index, out bool isQuoted) =>
        _fields.GetRaw(_buffer.AsSpan(_start - _rawLength, _rawLength), index, out isQuoted);

    /// <summary>Goes back to the start of the current record, so that it can be read in another dialect.</summary>
    public void Unread() => (_start, _rawLength, _nextLine) = (_start - _rawLength, 0, Line);

    /// <summary>Advances to the next record. Returns false at the end of the file.</summary>
    /// <exception cref="IOException">The source cannot be read.</exception>
    public bool TryRead()
    {
        while (TryReadAny())
        {
            if (Problem is not null || !_fields.AreBlank(_buffer.AsSpan(_start - _rawLength, _rawLength)))
            {
                return true;
            }
        }

        return false;
    }

    private bool TryReadAny()
    {
        Problem = null;
        while (true)
        {
            var rest = _buffer.AsSpan(_start, _end - _start);
            if (rest.IsEmpty && _hasEnded)
            {
                return false;
            }

            var outcome = _fields.Read(rest, _hasEnded, out _rawLength);

            if (outcome == CsvOutcome.NeedsMore && rest.Length < Limits.RowBytesMax)
            {
                Fill();
                continue;
            }

            if (outcome != CsvOutcome.Record)
            {
                TakeFirstLine(rest, outcome);
            }

            Line = _nextLine;
            _nextLine += LineEnds(rest[.._rawLength]);
            _start += _rawLength;
            return true;
        }
    }

    private void TakeFirstLine(ReadOnlySpan<byte> rest, CsvOutcome outcome)
    {
        var end = rest.IndexOfAny((byte)'\n', (byte)'\r');
        _rawLength = end < 0 ? rest.Length : end + (rest[end..].StartsWith("\r\n"u8) ? 2 : 1);
        _fields.Clear();
        Problem = outcome == CsvOutcome.TextAfterQuote
            ? "there is text between the end of a quoted field and the next delimiter"
            : "a quote is opened and not closed";
    }

    private static int LineEnds(ReadOnlySpan<byte> record)
    {
        var feeds = record.Count((byte)'\n');
        return feeds > 0 ? feeds : record.Count((byte)'\r');
    }

    private void Fill()
    {
        if (_start > 0)
        {
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            (_start, _end) = (0, _end - _start);
        }

        if (_buffer.Length - _end < BlockBytesMax)
        {
            Array.Resize(ref _buffer, _buffer.Length * 2);
        }

        // Fill the whole buffer, because an incomplete record is parsed again from its start after each read.
        Span<char> block = stackalloc char[BlockChars];
        while (!_hasEnded && _buffer.Length - _end >= BlockBytesMax)
        {
            var count = Read(block);
            _hasEnded = count == 0;
            _end += _encoder.GetBytes(block[..count], _buffer.AsSpan(_end), flush: _hasEnded);
        }
    }

    private int Read(Span<char> block)
    {
        try
        {
            return source.Read(block);
        }
        catch (DecoderFallbackException e)
        {
            throw new IOException(
                $"the file is not valid in its encoding: it has the bytes {Convert.ToHexString(e.BytesUnknown ?? [])} in or soon after "
                    + $"line {_nextLine + LineEnds(_buffer.AsSpan(0, _end))}. Set ENCODING, for example to 'windows-1252'",
                e);
        }
    }
}
