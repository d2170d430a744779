using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Coterie.Model;
using Coterie.Model.Types;
using Coterie.Model.Wire;
using Coterie.Protocol;

namespace Coterie.Tools.Copy;

/// <summary>
/// Parses CQL literals of collections, tuples, vectors and user-defined types, such as <c>{'a': [1, 2]}</c>. Elements such as text and
/// dates may be unquoted, as cqlsh and people write them; they then end at the next bracket or comma. Numbers inside a literal always use a
/// decimal point, whatever the file's decimal separator.
/// </summary>
internal ref struct LiteralReader(ReadOnlySpan<byte> text)
{
    private static readonly ValueFormat Plain = new();

    private readonly ReadOnlySpan<byte> _text = text;
    private int _at;

    public static bool IsFor(WireType type) => type.Id is WireTypeId.List or WireTypeId.Set or WireTypeId.Map or WireTypeId.Tuple or WireTypeId.UserDefined || type.Dimensions > 0;

    /// <exception cref="FormatException">The text is not a valid value of the type.</exception>
    public static void Encode(WireType type, ReadOnlySpan<byte> text, IBufferWriter<byte> destination)
    {
        if (!Utf8.IsValid(text))
        {
            throw new FormatException("it is not UTF-8: set ENCODING");
        }

        var reader = new LiteralReader(text);
        reader.ReadValue(type, destination, isKey: false);
        reader.SkipSpace();
        if (reader._at < text.Length)
        {
            throw new FormatException($"there is extra text after its end: {Quoted.Of(Encoding.UTF8.GetString(text[reader._at..]))}");
        }
    }

    private void ReadValue(WireType type, IBufferWriter<byte> destination, bool isKey)
    {
        switch (type.Id)
        {
            case WireTypeId.List:
                ReadElements(type, '[', ']', destination);
                break;
            case WireTypeId.Set:
                ReadElements(type, '{', '}', destination);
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
                else
                {
                    ScalarText.Encode(type, ReadScalar(isKey), Plain, destination);
                }

                break;
        }
    }

    private void ReadElements(WireType type, char open, char close, IBufferWriter<byte> destination)
    {
        var elements = new CollectionWriter(width: 1);
        Expect(open);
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
        Expect('(');
        for (var i = 0; i < type.Fields!.Count; i++)
        {
            ExpectSeparator(isFirst: i == 0);
            WriteField(destination, ReadField(type.Fields[i].Type));
        }

        Expect(')');
    }

    /// <summary>Reads a user-defined type's fields, in any order. Missing fields are null.</summary>
    private void ReadUserDefined(WireType type, IBufferWriter<byte> destination)
    {
        var fields = new byte[]?[type.Fields!.Count];
        Expect('{');
        for (var isFirst = true; !TryTake('}'); isFirst = false)
        {
            ExpectSeparator(isFirst);
            var name = Encoding.UTF8.GetString(ReadScalar(isKey: true));
            var place = type.Fields.ToList().FindIndex(field => field.Name == name);
            if (place < 0)
            {
                throw new FormatException($"{type.Custom} has no field {Quoted.Of(name)}");
            }

            Expect(':');
            fields[place] = ReadField(type.Fields[place].Type);
        }

        foreach (var field in fields)
        {
            WriteField(destination, field);
        }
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

    private byte[]? ReadField(WireType type)
    {
        SkipSpace();
        if (_text[_at..].StartsWith("null"u8) && (_at + 4 == _text.Length || ",)} "u8.Contains(_text[_at + 4])))
        {
            _at += 4;
            return null;
        }

        var value = new ArrayBufferWriter<byte>();
        ReadValue(type, value, isKey: false);
        return value.WrittenSpan.ToArray();
    }

    private ReadOnlySpan<byte> ReadScalar(bool isKey)
    {
        SkipSpace();
        if (_at < _text.Length && _text[_at] is (byte)'\'' or (byte)'"')
        {
            return ReadQuoted(_text[_at]);
        }

        var length = _text[_at..].IndexOfAny(isKey ? ",:]})"u8 : ",]})"u8);
        var scalar = length < 0 ? _text[_at..] : _text.Slice(_at, length);
        _at += scalar.Length;
        return scalar.TrimEnd((byte)' ') is { IsEmpty: false } found ? found : throw new FormatException("a value is missing in it");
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
