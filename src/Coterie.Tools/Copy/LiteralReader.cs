using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Coterie.Model;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Model.Wire;
using Coterie.Protocol;

namespace Coterie.Tools.Copy;

/// <summary>
/// Parses CQL literals of collections, tuples, vectors and user-defined types, such as <c>{'a': [1, 2]}</c>. Elements such as text and
/// dates may be unquoted, as cqlsh and people write them; they then end at the next bracket or comma. Numbers inside a literal always use a
/// decimal point, whatever the file's decimal separator. JSON is read too, as DSBulk writes it: arrays for sets and tuples, and escapes
/// inside double quotes.
/// </summary>
/// <param name="nullText">The NULL option, which cqlsh also writes for a null field.</param>
/// <param name="file">The format of the file's other cells. Its date pattern applies here too.</param>
internal ref struct LiteralReader(ReadOnlySpan<byte> text, ReadOnlySpan<byte> nullText, ValueFormat file)
{
    private static readonly ValueFormat Plain = new();
    private static readonly SearchValues<byte> NumberEnds = SearchValues.Create(" \t\r\n:]})"u8);

    private readonly ValueFormat _file = file;
    private readonly ValueFormat _scalars = file.DateTime is null ? Plain : new() { DateTime = file.DateTime };
    private readonly ReadOnlySpan<byte> _text = text;
    private readonly ReadOnlySpan<byte> _null = nullText;
    private int _at;

    public static bool IsFor(WireType type) => type.Id is WireTypeId.List or WireTypeId.Set or WireTypeId.Map or WireTypeId.Tuple or WireTypeId.UserDefined || type.Dimensions > 0;

    /// <exception cref="FormatException">The text is not a valid value of the type.</exception>
    public static void Encode(
        WireType type, ReadOnlySpan<byte> text, IBufferWriter<byte> destination, ReadOnlySpan<byte> nullText = default,
        ValueFormat? file = null)
    {
        if (!Utf8.IsValid(text))
        {
            throw new FormatException("it is not UTF-8: set ENCODING");
        }

        var reader = new LiteralReader(text, nullText, file ?? Plain);
        reader.ReadValue(type, destination, isKey: false);
        reader.SkipSpace();
        if (reader._at < text.Length)
        {
            throw new FormatException($"there is extra text after its end: {Quoted.Of(Encoding.UTF8.GetString(text[reader._at..]))}");
        }
    }

    private void ReadValue(WireType type, IBufferWriter<byte> destination, bool isKey)
    {
        SkipSpace();
        if (isKey && IsFor(type) && _text[_at..] is [(byte)'"', ..])
        {
            // JSON's keys are strings, whatever they hold.
            Encode(type, ReadDoubleQuoted(), destination, file: _file);
            return;
        }

        switch (type.Id)
        {
            case WireTypeId.List:
                ReadElements(type, Open('[', ']'), destination);
                break;
            case WireTypeId.Set:
                ReadElements(type, Open('{', '}'), destination);
                break;
            case WireTypeId.Map:
                ReadMap(type, destination);
                break;
            case WireTypeId.Tuple:
                ReadTuple(type, destination);
                break;
            case WireTypeId.UserDefined:
                ReadUserDefined(type, destination);
                break;
            default:
                if (type.Dimensions > 0)
                {
                    ReadVector(type, destination);
                }
                else if (Bare(isKey).SequenceEqual("null"u8))
                {
                    throw new FormatException("a collection cannot hold null");
                }
                else
                {
                    var hasColons = type.Id is WireTypeId.Time or WireTypeId.Timestamp or WireTypeId.Inet;
                    RefuseAmbiguousNumber(type);
                    ScalarText.Encode(type, ReadScalar(isKey, hasColons), _scalars, destination);
                }

                break;
        }
    }

    /// <summary>With the file's separators, <c>[1,5]</c> could be one number, and <c>[1.000]</c> a thousand.</summary>
    private readonly void RefuseAmbiguousNumber(WireType type)
    {
        var isFraction = type.Id is WireTypeId.Float or WireTypeId.Double or WireTypeId.Decimal;
        var isInteger = type.Id is WireTypeId.Tinyint or WireTypeId.Smallint or WireTypeId.Int or WireTypeId.Bigint or WireTypeId.Varint;
        var hasOwnSeparators = _file.ThousandsSeparator is not null || (isFraction && _file.DecimalSeparator != '.');
        if (!(isFraction || isInteger) || !hasOwnSeparators || _text[.._at] is [.., (byte)','])
        {
            return;
        }

        var length = _text[_at..].IndexOfAny(NumberEnds);
        var number = Encoding.UTF8.GetString((length < 0 ? _text[_at..] : _text.Slice(_at, length)).TrimEnd((byte)','));
        if (NumberText.DependsOnFormat(number, _file))
        {
            throw new FormatException(
                $"{Quoted.Of(number)} in it is ambiguous: write numbers with a decimal point and no groups, and a space after each comma");
        }
    }

    private void ReadElements(WireType type, char close, IBufferWriter<byte> destination)
    {
        var elements = new CollectionWriter(width: 1);
        for (var isFirst = true; !TryTake(close); isFirst = false)
        {
            ExpectSeparator(isFirst);
            ReadValue(type.First!, elements.Next(), isKey: false);
            elements.End();
        }

        elements.CopyTo(destination);
    }

    private void ReadMap(WireType type, IBufferWriter<byte> destination)
    {
        var elements = new CollectionWriter(width: 2);
        Expect('{');
        for (var isFirst = true; !TryTake('}'); isFirst = false)
        {
            ExpectSeparator(isFirst);
            ReadValue(type.First!, elements.Next(), isKey: true);
            elements.End();
            Expect(':');
            ReadValue(type.Second!, elements.Next(), isKey: false);
            elements.End();
        }

        elements.CopyTo(destination);
    }

    private void ReadTuple(WireType type, IBufferWriter<byte> destination)
    {
        var close = Open('(', ')');
        for (var i = 0; i < type.Fields!.Count; i++)
        {
            ExpectSeparator(isFirst: i == 0);
            WriteField(destination, ReadField(type.Fields[i].Type, isInTuple: true));
        }

        Expect(close);
    }

    /// <summary>Reads a user-defined type's fields, in any order. Missing fields are null.</summary>
    private void ReadUserDefined(WireType type, IBufferWriter<byte> destination)
    {
        var fields = new byte[]?[type.Fields!.Count];
        Expect('{');
        for (var isFirst = true; !TryTake('}'); isFirst = false)
        {
            ExpectSeparator(isFirst);
            var place = ReadFieldName(type);
            Expect(':');
            fields[place] = ReadField(type.Fields[place].Type, isInTuple: false);
        }

        foreach (var field in fields)
        {
            WriteField(destination, field);
        }
    }

    /// <summary>Returns the index of the field.</summary>
    private int ReadFieldName(WireType type)
    {
        SkipSpace();
        var names = type.Fields!.Select(static field => field.Name).ToList();

        // In a name in CQL's double quotes, a backslash is not an escape.
        foreach (var known in names.Where(static name => name.Contains('\\', StringComparison.Ordinal)))
        {
            var written = Encoding.UTF8.GetBytes(CqlText.QuotedName(known) + ":");
            if (_text[_at..].StartsWith(written))
            {
                _at += written.Length - 1;
                return names.IndexOf(known);
            }
        }

        // JSON may have CQL's quotes inside its own.
        var name = Encoding.UTF8.GetString(ReadScalar(isKey: true, hasColons: false));
        var place = names.Contains(name) ? names.IndexOf(name) : names.FindIndex(known => CqlText.QuotedName(known) == name);
        return place >= 0 ? place : throw new FormatException($"{type.Custom} has no field {Quoted.Of(name)}");
    }

    private void ReadVector(WireType type, IBufferWriter<byte> destination)
    {
        var element = new ArrayBufferWriter<byte>();
        Expect('[');
        for (var i = 0; i < type.Dimensions; i++)
        {
            ExpectSeparator(isFirst: i == 0);
            element.ResetWrittenCount();
            ReadValue(type.First!, element, isKey: false);
            if (type.First!.LengthInVector == 0)
            {
                Vint.Write(destination, (ulong)element.WrittenCount);
            }

            destination.Write(element.WrittenSpan);
        }

        Expect(']');
    }

    private static void WriteField(IBufferWriter<byte> destination, byte[]? field)
    {
        if (field is null)
        {
            FieldsType.WriteNull(destination);
        }
        else
        {
            FieldsType.WriteField(destination, field);
        }
    }

    /// <summary>Reads a field. For null, cqlsh writes None in a tuple, and the NULL option in a user-defined type.</summary>
    private byte[]? ReadField(WireType type, bool isInTuple)
    {
        SkipSpace();
        var bare = Bare(isKey: false);
        var isNullText = bare.SequenceEqual(_null) && !IsLiteral(type, bare);
        var isText = type.Id is WireTypeId.Varchar or WireTypeId.Ascii;
        var isNullWord = isText ? bare.SequenceEqual("null"u8) : Ascii.EqualsIgnoreCase(bare, "null"u8);
        if (bare.IsEmpty || isNullWord || (isInTuple && bare.SequenceEqual("None"u8)) || isNullText)
        {
            _at += bare.Length;
            return null;
        }

        var value = new ArrayBufferWriter<byte>();
        ReadValue(type, value, isKey: false);
        return value.WrittenSpan.ToArray();
    }

    /// <summary>Whether COPY TO could have written the text for a value, as it writes 0 even with <c>NULL = '0'</c>.</summary>
    private static bool IsLiteral(WireType type, ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty || type.Id is WireTypeId.Varchar or WireTypeId.Ascii)
        {
            return text is [(byte)'\'', ..];
        }

        try
        {
            Encode(type, text, new ArrayBufferWriter<byte>());
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>The text up to where an unquoted value would end.</summary>
    private readonly ReadOnlySpan<byte> Bare(bool isKey)
    {
        var length = _text[_at..].IndexOfAny(isKey ? ",:]})"u8 : ",]})"u8);
        return (length < 0 ? _text[_at..] : _text.Slice(_at, length)).TrimEnd(" \t\r\n"u8);
    }

    /// <param name="hasColons">Whether the value can hold colons. An unquoted key then ends at a colon and a space.</param>
    private ReadOnlySpan<byte> ReadScalar(bool isKey, bool hasColons)
    {
        if (_text[_at..] is [(byte)'\'' or (byte)'"', ..])
        {
            return _text[_at] == '"' ? ReadDoubleQuoted() : ReadQuoted((byte)'\'');
        }

        var end = isKey && hasColons ? Bare(isKey: false).IndexOf(": "u8) : -1;
        var scalar = end < 0 ? Bare(isKey) : _text.Slice(_at, end);
        _at += scalar.Length;
        return scalar.IsEmpty ? throw new FormatException("a value is missing in it") : scalar;
    }

    private ReadOnlySpan<byte> ReadDoubleQuoted()
    {
        var inside = _text[(_at + 1)..];
        var special = inside.IndexOfAny((byte)'"', (byte)'\\');
        if (special < 0 || inside[special] == '"')
        {
            return ReadQuoted((byte)'"');
        }

        try
        {
            var json = new Utf8JsonReader(_text[_at..]);
            json.Read();
            _at += (int)json.BytesConsumed;
            return Encoding.UTF8.GetBytes(json.GetString()!);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new FormatException("a string in double quotes is not valid JSON: double its backslashes, or use single quotes", e);
        }
    }

    private ReadOnlySpan<byte> ReadQuoted(byte quote)
    {
        var start = ++_at;
        var isDoubled = false;
        while (_text[_at..].IndexOf(quote) is var next and >= 0)
        {
            _at += next + 1;
            if (_at == _text.Length || _text[_at] != quote)
            {
                var quoted = _text[start..(_at - 1)];
                var mark = ((char)quote).ToString();
                return isDoubled ? Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(quoted).Replace(mark + mark, mark, StringComparison.Ordinal)) : quoted;
            }

            isDoubled = true;
            _at++;
        }

        throw new FormatException("a string in it is not closed");
    }

    /// <summary>Takes CQL's opening bracket or that of a JSON array, and returns the closing one.</summary>
    private char Open(char open, char close)
    {
        if (TryTake('['))
        {
            return ']';
        }

        Expect(open);
        return close;
    }

    private void ExpectSeparator(bool isFirst)
    {
        if (!isFirst)
        {
            Expect(',');
        }
    }

    private void Expect(char wanted)
    {
        if (!TryTake(wanted))
        {
            throw new FormatException(_at == _text.Length ? $"'{wanted}' is missing at its end" : $"'{wanted}' is missing before {Quoted.Of(Encoding.UTF8.GetString(_text[_at..]))}");
        }
    }

    private bool TryTake(char wanted)
    {
        SkipSpace();
        var isThere = _at < _text.Length && _text[_at] == wanted;
        _at += isThere ? 1 : 0;
        return isThere;
    }

    private void SkipSpace()
    {
        while (_at < _text.Length && _text[_at] is (byte)' ' or (byte)'\n' or (byte)'\r' or (byte)'\t')
        {
            _at++;
        }
    }
}
