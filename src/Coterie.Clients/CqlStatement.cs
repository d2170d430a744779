using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Coterie.Clients.Mapping;
using Coterie.Model.Schema;
using Coterie.Protocol;

namespace Coterie.Clients;

/// <summary>A keyspace, table or column name in an interpolated statement. It is quoted, so its case matters, and it cannot inject CQL.</summary>
/// <param name="name">The name, without quotes.</param>
public sealed class CqlName(string name)
{
    private readonly string _quoted = CqlText.QuotedName(name);

    /// <summary>Names a table or a type together with its keyspace. Both are without quotes.</summary>
    public CqlName(string keyspace, string name)
        : this(name) => _quoted = $"{CqlText.QuotedName(keyspace)}.{_quoted}";

    /// <summary>Returns the name in double quotes.</summary>
    public override string ToString() => _quoted;
}

/// <summary>
/// A statement with its values, or a batch of them. Write it as an interpolated string: <c>$"SELECT * FROM cart WHERE id = {id}"</c>. Each
/// value becomes a bind marker, and is never pasted into the text. A plain string does not convert to this type, for that reason.
/// A statement inside another one is inserted with its values still bound, so statements can be built from parts.
/// </summary>
[InterpolatedStringHandler]
public sealed class CqlStatement
{
    /// <summary>Pieces of text at the even indexes, and values at the odd ones. A piece is null if it is empty.</summary>
    /// <remarks>A batch has its statements here, which saves every statement a field.</remarks>
    private object?[] _parts;

    /// <summary>The number of leading values whose bind markers are in the first piece.</summary>
    private int _marked;

    /// <summary>Called by the compiler for an interpolated string.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public CqlStatement(int literalLength, int formattedCount) => _parts = new object?[(2 * formattedCount) + 1];

    /// <summary>Called by the compiler for the part of <see cref="If"/>, whose values it evaluates only if the condition holds.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public CqlStatement(int literalLength, int formattedCount, bool condition, out bool isWanted)
        : this(literalLength, formattedCount) => isWanted = condition;

    /// <summary>A value that leaves its column unchanged, whereas null deletes it.</summary>
    public static object Unset { get; } = new();

    /// <summary>A part of a statement that has no text.</summary>
    public static CqlStatement Empty => new(0, 0);

    internal int ValueCount { get; private set; }

    /// <summary>The statements of a batch; null if this is a single statement.</summary>
    internal CqlStatement[]? Statements => _parts as CqlStatement[];

    internal byte BatchKind { get; private init; }

    /// <summary>Makes a statement from text that is only known at run time. Never build that text from untrusted input.</summary>
    /// <param name="text">CQL, with a <c>?</c> for each value.</param>
    /// <param name="values">The values of the bind markers, in order. Cast an array of a reference type to <see cref="object"/> if it is the only value.</param>
    public static CqlStatement FromText(string text, params ReadOnlySpan<object?> values)
    {
        ArgumentNullException.ThrowIfNull(text);
        var statement = new CqlStatement(0, values.Length) { _marked = values.Length };
        statement.AppendLiteral(text);
        foreach (var value in values)
        {
            statement.Add(value);
        }

        return statement;
    }

    /// <summary>Makes a statement from an interpolated string whose values are pasted into the text, where they can inject CQL.</summary>
    [Obsolete(
        "FromText pastes interpolated values into the statement, where they can inject CQL. Pass the interpolated string without FromText, "
        + "which binds them. Use CqlName for a name, and CqlStatement.If for an optional part.",
        DiagnosticId = "COTERIE001")]
    public static CqlStatement FromText(PastedText text, params ReadOnlySpan<object?> values) => FromText(text.ToString(), values);

    /// <summary>Returns a part of a statement if the condition holds, and otherwise <see cref="Empty"/>.</summary>
    /// <remarks>The values of an interpolated part are evaluated only if the condition holds.</remarks>
    public static CqlStatement If(bool condition, [InterpolatedStringHandlerArgument(nameof(condition))] CqlStatement part) =>
        condition ? part : Empty;

    /// <summary>Joins parts of a statement, and leaves out the empty ones: <c>CqlStatement.Join($" AND ", filters)</c>.</summary>
    public static CqlStatement Join(CqlStatement separator, params CqlStatement[] parts) => Join(separator, parts.AsEnumerable());

    /// <inheritdoc cref="Join(CqlStatement, CqlStatement[])"/>
    public static CqlStatement Join(CqlStatement separator, IEnumerable<CqlStatement> parts)
    {
        var pieces = parts.Where(static part => part.AsPart().TextLength() > 0).SelectMany(part => new[] { separator.AsPart(), part });
        var all = pieces.Skip(1).ToList();
        return FromText(string.Concat(all), [.. all.SelectMany(static part => part.Values())]);
    }

    /// <summary>Makes a logged batch: if any of its writes is applied, all eventually are. Increments make a counter batch, which is not logged.</summary>
    public static CqlStatement Batch(params CqlStatement[] statements) => BatchOf(statements, RequestParameters.LoggedBatch);

    /// <summary>Makes an unlogged batch, which is atomic only within each partition.</summary>
    public static CqlStatement UnloggedBatch(params CqlStatement[] statements) => BatchOf(statements, RequestParameters.UnloggedBatch);

    /// <summary>Called by the compiler for an interpolated string.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void AppendLiteral(string text) => _parts[2 * ValueCount] = (string?)_parts[2 * ValueCount] + text;

    /// <summary>Called by the compiler for an interpolated string.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void AppendFormatted(object? value) => AppendFormatted<object?>(value);

    /// <summary>Called by the compiler for an interpolated string.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void AppendFormatted<[DynamicallyAccessedMembers(TypeShape.Members)] T>(T value)
    {
        if (value is CqlName name)
        {
            AppendLiteral(name.ToString());
        }
        else if (value is CqlStatement part)
        {
            Insert(part.AsPart());
        }
        else
        {
            Add(value);
        }
    }

    /// <summary>Returns the text with bind markers. It contains no interpolated value.</summary>
    public override string ToString()
    {
        if (Statements is { } statements)
        {
            return string.Join("; ", statements.AsEnumerable());
        }

        var text = new char[TextLength()];
        CopyText(text);
        return new string(text);
    }

    internal object? Value(int index) => _parts[(2 * index) + 1];

    internal int TextLength()
    {
        var length = ValueCount - _marked;
        for (var i = 0; i <= ValueCount; i++)
        {
            length += ((string?)_parts[2 * i])?.Length ?? 0;
        }

        return length;
    }

    internal void CopyText(Span<char> text)
    {
        for (var i = 0; i <= ValueCount; i++)
        {
            var piece = ((string?)_parts[2 * i]).AsSpan();
            piece.CopyTo(text);
            text = text[piece.Length..];
            if (i < ValueCount && i >= _marked)
            {
                text[0] = '?';
                text = text[1..];
            }
        }
    }

    private IEnumerable<object?> Values() => Enumerable.Range(0, ValueCount).Select(Value);

    private CqlStatement AsPart() => Statements is null ? this : throw new ArgumentException("A batch cannot be part of a statement");

    private void Add(object? value) => _parts[(2 * ValueCount++) + 1] = value;

    /// <summary>Moves all text into the first piece, because the part may have bind markers of its own.</summary>
    private void Insert(CqlStatement part)
    {
        var text = ToString() + part.ToString();
        object?[] values = [.. Values(), .. part.Values()];
        (_parts, _marked, ValueCount) = (new object?[_parts.Length + (2 * part.ValueCount)], values.Length, 0);
        AppendLiteral(text);
        Array.ForEach(values, Add);
    }

    private static CqlStatement BatchOf(CqlStatement[] statements, byte kind)
    {
        CqlStatement[] all = [.. statements];
        return all.Length is 0 or > ushort.MaxValue || all.Any(static statement => statement.Statements is not null)
            ? throw new ArgumentException($"A batch has from 1 to {ushort.MaxValue} statements, and none of them is a batch", nameof(statements))
            : new CqlStatement(0, 0) { _parts = all, BatchKind = kind };
    }
}
