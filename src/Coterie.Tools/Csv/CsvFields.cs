using System.Buffers;

namespace Coterie.Tools.Csv;

internal enum CsvOutcome
{
    Record,

    /// <summary>The record continues past the available bytes.</summary>
    NeedsMore,

    /// <summary>The input ended inside a quoted field.</summary>
    OpenQuote,
    TextAfterQuote,
}

/// <summary>Splits one CSV record into fields. It does no I/O: it takes bytes and finds the fields' offsets.</summary>
internal sealed class CsvFields(CsvDialect dialect)
{
    private readonly SearchValues<byte> _plainEnds = SearchValues.Create(dialect.HasEscape ? [dialect.Delimiter, (byte)'\n', (byte)'\r', dialect.Escape] : [dialect.Delimiter, (byte)'\n', (byte)'\r']);
    private readonly SearchValues<byte> _quotedEnds = SearchValues.Create([dialect.Quote, dialect.Escape]);
    private readonly List<Field> _fields = [];
    private byte[] _unescaped = [];

    public int Count => _fields.Count;

    /// <summary>Whether the record has nothing but delimiters and white space, not even quotes.</summary>
    public bool AreBlank(ReadOnlySpan<byte> record)
    {
        foreach (var field in _fields)
        {
            if (field.IsQuoted || record.Slice(field.Start, field.Length).ContainsAnyExcept((byte)' ', (byte)'\t'))
            {
                return false;
            }
        }

        return true;
    }

    public void Clear() => _fields.Clear();

    /// <param name="isLast">True if these bytes are the end of the input.</param>
    /// <param name="length">The length of the record, including its line end.</param>
    public CsvOutcome Read(ReadOnlySpan<byte> text, bool isLast, out int length)
    {
        _fields.Clear();
        length = 0;
        while (true)
        {
            var outcome = ReadField(text, ref length, isLast);
            if (outcome != CsvOutcome.Record)
            {
                return outcome;
            }

            if (length == text.Length)
            {
                return isLast ? CsvOutcome.Record : CsvOutcome.NeedsMore;
            }

            var end = text[length++];
            if (end == dialect.Delimiter)
            {
                continue;
            }

            if (end == (byte)'\r')
            {
                if (length == text.Length && !isLast)
                {
                    return CsvOutcome.NeedsMore;
                }

                length += length < text.Length && text[length] == (byte)'\n' ? 1 : 0;
            }

            return CsvOutcome.Record;
        }
    }

    public ReadOnlySpan<byte> Get(ReadOnlySpan<byte> record, int index, out bool isQuoted)
    {
        var text = GetRaw(record, index, out isQuoted);
        if (!_fields[index].IsEscaped)
        {
            return text;
        }

        text = Unescape(text, isQuoted);
        return dialect.IsEscapedTwice ? Unescape(text, isQuoted: false) : text;
    }

    public ReadOnlySpan<byte> GetRaw(ReadOnlySpan<byte> record, int index, out bool isQuoted)
    {
        var field = _fields[index];
        isQuoted = field.IsQuoted;
        return record.Slice(field.Start, field.Length);
    }

    /// <summary>Reads one field. Spaces outside the field's quotes, such as people type after a comma, are dropped.</summary>
    private CsvOutcome ReadField(ReadOnlySpan<byte> text, ref int at, bool isLast)
    {
        var quote = AfterSpaces(text, at);
        if (quote == text.Length && quote > at && !isLast)
        {
            return CsvOutcome.NeedsMore;
        }

        if (quote == text.Length || text[quote] != dialect.Quote)
        {
            return ReadPlain(text, ref at);
        }

        var isTyped = quote > at;
        var outcome = ReadQuoted(text, ref quote, isLast);
        if (isTyped && outcome is (CsvOutcome.OpenQuote or CsvOutcome.TextAfterQuote))
        {
            return ReadPlain(text, ref at);
        }

        at = quote;
        return outcome;
    }

    private int AfterSpaces(ReadOnlySpan<byte> text, int at)
    {
        while (dialect.Delimiter != (byte)' ' && at < text.Length && text[at] == (byte)' ')
        {
            at++;
        }

        return at;
    }

    private CsvOutcome ReadPlain(ReadOnlySpan<byte> text, ref int at)
    {
        var start = at;
        var isEscaped = false;
        while (true)
        {
            var found = text[at..].IndexOfAny(_plainEnds);
            at = found < 0 ? text.Length : at + found;
            if (found < 0 || !dialect.HasEscape || text[at] != dialect.Escape)
            {
                _fields.Add(new Field(start, at - start, IsQuoted: false, isEscaped));
                return CsvOutcome.Record;
            }

            isEscaped = true;
            at = Math.Min(at + 2, text.Length);
        }
    }

    private CsvOutcome ReadQuoted(ReadOnlySpan<byte> text, ref int at, bool isLast)
    {
        var start = ++at;
        var isEscaped = false;
        while (true)
        {
            var found = text[at..].IndexOfAny(_quotedEnds);
            at = found < 0 ? text.Length : at + found;
            if (at >= text.Length - 1 && !isLast)
            {
                return CsvOutcome.NeedsMore;
            }

            if (found < 0)
            {
                return CsvOutcome.OpenQuote;
            }

            var isPair = at + 1 < text.Length && (text[at] != dialect.Quote || text[at + 1] == dialect.Quote);
            if (isPair)
            {
                isEscaped = true;
                at += 2;
                continue;
            }

            if (text[at] != dialect.Quote)
            {
                return CsvOutcome.OpenQuote;
            }

            var end = at;
            at = AfterSpaces(text, at + 1);
            if (at < text.Length && text[at] != dialect.Delimiter && text[at] is not ((byte)'\n' or (byte)'\r'))
            {
                return CsvOutcome.TextAfterQuote;
            }

            _fields.Add(new Field(start, end - start, IsQuoted: true, isEscaped));
            return CsvOutcome.Record;
        }
    }

    /// <param name="text">May be the result of the previous call, since unescaping never lengthens the text.</param>
    private ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> text, bool isQuoted)
    {
        if (_unescaped.Length < text.Length)
        {
            _unescaped = new byte[text.Length];
        }

        var length = 0;
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == dialect.Escape && ControlEscape.Read(text[i..]) is { } control)
            {
                length += control.Character.EncodeToUtf8(_unescaped.AsSpan(length));
                i += control.Length - 1;
                continue;
            }

            var isFirstOfPair = i + 1 < text.Length && (text[i] == dialect.Escape || (isQuoted && text[i] == dialect.Quote && text[i + 1] == dialect.Quote));
            i += isFirstOfPair ? 1 : 0;
            _unescaped[length++] = text[i];
        }

        return _unescaped.AsSpan(0, length);
    }

    private readonly record struct Field(int Start, int Length, bool IsQuoted, bool IsEscaped);
}
