using System.Buffers;
using System.Collections.Concurrent;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;
using Coterie.Model;
using Coterie.Protocol;

namespace Coterie.Clients.Requests;

/// <summary>What the client knows about one statement text.</summary>
internal sealed class CachedStatement
{
    public CachedStatement(string text) => (Text, Shape, Alone) = (text, new StatementShape(text), [this]);

    public string Text { get; }

    public StatementShape Shape { get; }

    /// <summary>This statement as the only part of a request.</summary>
    public CachedStatement[] Alone { get; }

    /// <summary>The answer to PREPARE; null until a node has prepared the statement. Its id is the same on all nodes.</summary>
    public CqlResult? Prepared { get; set; }

    public ResultLayouts Layouts { get; } = new();

    public bool WasUsed { get; set; }
}

/// <summary>The statements in use, by text. When it is full, it drops those that were not used again since it was last full.</summary>
internal sealed class StatementCache(ClientUsage usage)
{
    public const int StatementsMax = 2_000;
    public const int CharsMax = 4 * 1024 * 1024;

    private const int StackCharsMax = 256;

    private readonly ConcurrentDictionary<string, CachedStatement> _statements = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private int _count;
    private int _chars;

    public int Count => _count;

    /// <summary>Finds or adds a statement. It allocates nothing if the statement is known.</summary>
    public CachedStatement Of(CqlStatement statement)
    {
        var length = statement.TextLength();
        if (length > Limits.StatementBytesMax)
        {
            throw new InvalidRequestException($"A statement has {length} characters; the limit is {Limits.StatementBytesMax}");
        }

        var rented = length > StackCharsMax ? ArrayPool<char>.Shared.Rent(length) : null;
        var text = rented is null ? stackalloc char[length] : rented.AsSpan(0, length);
        statement.CopyText(text);
        if (!_statements.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text, out var known))
        {
            known = Add(new CachedStatement(new string(text)));
        }
        else if (!known.WasUsed)
        {
            known.WasUsed = true;
        }

        if (rented is not null)
        {
            ArrayPool<char>.Shared.Return(rented);
        }

        return known;
    }

    /// <summary>Forgets everything. After a schema change, values must not be encoded for the old types of the bind markers.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _statements.Clear();
            (_count, _chars) = (0, 0);
        }
    }

    private CachedStatement Add(CachedStatement statement)
    {
        usage.AddKeyspaces(statement.Shape.Tables.Select(static table => table.Keyspace).OfType<string>());
        lock (_lock)
        {
            // Sweep until a quarter is free, so that sweeps stay rare. The second one removes everything that is not in use right now.
            for (var sweeps = IsFullerThan(1) ? 2 : 0; sweeps > 0 && IsFullerThan(0.75); sweeps--)
            {
                foreach (var (text, old) in _statements)
                {
                    if (!old.WasUsed && _statements.TryRemove(text, out _))
                    {
                        (_count, _chars) = (_count - 1, _chars - text.Length);
                    }

                    old.WasUsed = false;
                }
            }

            if (!IsFullerThan(1) && _statements.TryAdd(statement.Text, statement))
            {
                (_count, _chars) = (_count + 1, _chars + statement.Text.Length);
            }

            return _statements.GetValueOrDefault(statement.Text, statement);
        }

        bool IsFullerThan(double share) => _count + 1 > StatementsMax * share || _chars + statement.Text.Length > CharsMax * share;
    }
}
