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

    /// <summary>Returns the name in double quotes.</summary>
    public override string ToString() => _quoted;
}

/// <summary>
/// A statement with its values, or a batch of them. Write it as an interpolated string: <c>$"SELECT * FROM cart WHERE id = {id}"</c>. Each
/// value becomes a bind marker, and is never pasted into the text. A plain string does not convert to this type, for that reason.
/// </summary>
[InterpolatedStringHandler]
public sealed class CqlStatement
{
    /// <summary>Pieces of text at the even indexes, and values at the odd ones. A piece is null if it is empty.</summary>
    private readonly object?[] _parts;

    /// <summary>Whether the first piece is the whole text, with bind markers of its own.</summary>
    private bool _hasMarkers;

    /// <summary>Called by the compiler for an interpolated string.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public CqlStatement(int literalLength, int formattedCount) => _parts = new object?[(2 * formattedCount) + 1];

    /// <summary>A value that leaves its column unchanged, whereas null deletes it.</summary>
    public static object Unset { get; } = new();

    internal int ValueCount { get; private set; }

    /// <summary>The statements of a batch; null if this is a single statement.</summary>
    internal CqlStatement[]? Statements { get; private init; }

    internal byte BatchKind { get; private init; }

    /// <summary>Makes a statement from text that is only known at run time. Never build that text from untrusted input.</summary>
    /// <param name="text">CQL, with a <c>?</c> for each value.</param>
    /// <param name="values">The values of the bind markers, in order. Cast an array of a reference type to <see cref="object"/> if it is the only value.</param>
    public static CqlStatement FromText(string text, params ReadOnlySpan<object?> values)
    {
        ArgumentNullException.ThrowIfNull(text);
        var statement = new CqlStatement(0, values.Length) { _hasMarkers = true };
        statement.AppendLiteral(text);
        foreach (var value in values)
        {
            statement.AppendFormatted(value);
        }

        return statement;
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
        if (value is CqlName name && !_hasMarkers)
        {
            AppendLiteral(name.ToString());
        }
        else
        {
            _parts[(2 * ValueCount++) + 1] = value;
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
        var length = _hasMarkers ? 0 : ValueCount;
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
            if (i < ValueCount && !_hasMarkers)
            {
                text[0] = '?';
                text = text[1..];
            }
        }
    }

    private static CqlStatement BatchOf(CqlStatement[] statements, byte kind)
    {
        CqlStatement[] all = [.. statements];
        return all.Length is 0 or > ushort.MaxValue || all.Any(static statement => statement.Statements is not null)
            ? throw new ArgumentException($"A batch has from 1 to {ushort.MaxValue} statements, and none of them is a batch", nameof(statements))
            : new CqlStatement(0, 0) { Statements = all, BatchKind = kind };
    }
}
