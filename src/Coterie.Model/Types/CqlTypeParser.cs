using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Coterie.Model.Types;

/// <summary>
/// Parses CQL type names such as <c>frozen&lt;map&lt;text, list&lt;int&gt;&gt;&gt;</c>, and user-defined types in their
/// <see cref="CqlType.Definition"/> form: <c>shop."address"{"street" text, "zip" int}</c>. Types inside a frozen type are implicitly
/// frozen. Depth is limited by <see cref="Limits.NestingMax"/>.
/// </summary>
public ref struct CqlTypeParser
{
    private readonly ReadOnlySpan<char> _text;
    private readonly string? _keyspace;
    private int _at;

    private CqlTypeParser(ReadOnlySpan<char> text, string? keyspace)
    {
        _text = text;
        _keyspace = keyspace;
    }

    /// <exception cref="MalformedDataException">The name is not a valid type; the message is suitable for clients.</exception>
    /// <param name="name">The type in its <see cref="CqlType.Definition"/> form.</param>
    /// <param name="keyspace">Overrides the keyspace of user-defined types; null to keep the one in the text.</param>
    public static CqlType Parse(ReadOnlySpan<char> name, string? keyspace = null)
    {
        var parser = new CqlTypeParser(name, keyspace);
        var type = parser.Type(0, inFrozen: false);
        parser.SkipSpace();
        return parser._at == name.Length ? type : throw parser.Malformed("has something after its end");
    }

    /// <summary>Finds a native type by case-insensitive name; null if there is none.</summary>
    public static NativeType? FindNative(ReadOnlySpan<char> name)
    {
        foreach (var type in NativeType.All)
        {
            if (name.Equals(type.CqlName, StringComparison.OrdinalIgnoreCase))
            {
                return type;
            }
        }

        return name.Equals("varchar", StringComparison.OrdinalIgnoreCase) ? NativeType.Text : null;
    }

    private CqlType Type(int depth, bool inFrozen)
    {
        if (depth > Limits.NestingMax)
        {
            throw Malformed($"is nested deeper than {Limits.NestingMax}");
        }

        var word = Word();
        if (FindNative(word) is { } native)
        {
            return native;
        }

        if (word.Equals("frozen", StringComparison.OrdinalIgnoreCase))
        {
            Expect('<');
            var frozen = Type(depth + 1, inFrozen: true);
            Expect('>');
            return frozen is CollectionType or FieldsType or VectorType ? frozen : throw Malformed($"freezes {frozen.CqlName}: only collections, tuples and user-defined types can be frozen");
        }

        return word.Equals("tuple", StringComparison.OrdinalIgnoreCase) ? Tuple(depth)
            : word.Equals("vector", StringComparison.OrdinalIgnoreCase) ? Vector(depth)
            : _at < _text.Length && _text[_at] == '.' ? UserDefined(word.ToString(), depth, inFrozen)
            : Collection(word, depth, inFrozen);
    }

    private CqlType Collection(ReadOnlySpan<char> word, int depth, bool frozen)
    {
        if (word.Equals("list", StringComparison.OrdinalIgnoreCase))
        {
            return new ListType(OneElement(depth, frozen), frozen);
        }

        if (word.Equals("set", StringComparison.OrdinalIgnoreCase))
        {
            return new SetType(OneElement(depth, frozen), frozen);
        }

        if (!word.Equals("map", StringComparison.OrdinalIgnoreCase))
        {
            throw Malformed(word.IsEmpty ? "has no name where one is needed" : $"is unknown or not supported: {Quoted.Of(word)}");
        }

        Expect('<');
        var key = Element(depth, frozen);
        Expect(',');
        var value = Element(depth, frozen);
        Expect('>');
        return new MapType(key, value, frozen);
    }

    /// <summary>Parses a tuple. Tuples and their fields are always frozen.</summary>
    private TupleType Tuple(int depth)
    {
        Expect('<');
        var fields = ImmutableArray.CreateBuilder<CqlType>();
        do
        {
            fields.Add(Type(depth + 1, inFrozen: true));
        }
        while (TryTake(','));
        Expect('>');
        return new TupleType(fields.DrainToImmutable());
    }

    private VectorType Vector(int depth)
    {
        Expect('<');
        var element = Type(depth + 1, inFrozen: true);
        Expect(',');
        var dimensions = Word();
        Expect('>');
        return int.TryParse(dimensions, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? new VectorType(element, count)
            : throw Malformed("has no number of dimensions");
    }

    private UserType UserDefined(string keyspace, int depth, bool frozen)
    {
        Expect('.');
        var name = QuotedName();
        Expect('{');
        var fields = ImmutableArray.CreateBuilder<(string, CqlType)>();
        int? pinned = null;
        do
        {
            fields.Add((QuotedName(), Type(depth + 1, frozen)));
            pinned ??= TryTake(';') ? fields.Count : null;
        }
        while (pinned == fields.Count || TryTake(','));
        Expect('}');
        return new UserType(_keyspace ?? keyspace, name, fields.DrainToImmutable(), frozen) { PinnedFields = pinned };
    }

    private string QuotedName()
    {
        Expect('"');
        var name = new StringBuilder();
        while (_at < _text.Length)
        {
            var letter = _text[_at++];
            if (letter == '"')
            {
                // A doubled quote is a literal quote in the name.
                if (_at == _text.Length || _text[_at] != '"')
                {
                    return name.Length > 0 ? name.ToString() : throw Malformed("has an empty name");
                }

                _at++;
            }

            name.Append(letter);
        }

        throw Malformed("has a name without an end");
    }

    private CqlType OneElement(int depth, bool frozen)
    {
        Expect('<');
        var element = Element(depth, frozen);
        Expect('>');
        return element;
    }

    private CqlType Element(int depth, bool frozen)
    {
        var element = Type(depth + 1, frozen);
        return element.IsMultiCell ? throw Malformed($"has {element.CqlName} inside a collection, which must be frozen") : element;
    }

    /// <summary>Reads an unquoted word. It may contain '@', as the names of dropped keyspaces do.</summary>
    private ReadOnlySpan<char> Word()
    {
        SkipSpace();
        var start = _at;
        while (_at < _text.Length && (char.IsAsciiLetterOrDigit(_text[_at]) || _text[_at] is '_' or '@'))
        {
            _at++;
        }

        return _text[start.._at];
    }

    private bool TryTake(char wanted)
    {
        SkipSpace();
        var isThere = _at < _text.Length && _text[_at] == wanted;
        _at += isThere ? 1 : 0;
        return isThere;
    }

    private void Expect(char wanted)
    {
        SkipSpace();
        if (_at == _text.Length || _text[_at] != wanted)
        {
            throw Malformed($"lacks '{wanted}' at {_at}");
        }

        _at++;
    }

    private void SkipSpace()
    {
        while (_at < _text.Length && _text[_at] == ' ')
        {
            _at++;
        }
    }

    private readonly MalformedDataException Malformed(string why) => new($"The type {Quoted.Of(_text)} {why}.");
}
