using System.Collections.Concurrent;
using Coterie.Cql;
using Coterie.Model.Threading;

namespace Coterie.Server.Cql.Prepared;

/// <summary>
/// A node's prepared statement cache, bounded by count and by the bytes of texts and plans. Eviction is second chance, which approximates
/// LRU without a lock or list update on each use. Statements from before a restart are compiled at their first use. An unknown id gets an
/// Unprepared error, and drivers prepare again.
/// </summary>
internal sealed class PreparedStatements(int countMax, long bytesMax)
{
    private readonly ConcurrentDictionary<PreparedId, PreparedStatement> _byId = new();
    private readonly TrackedLock _gate = new();
    private readonly Queue<PreparedStatement> _inOrder = new();
    private readonly ConcurrentDictionary<PreparedId, SavedStatement> _saved = new();
    private long _bytes;
    private StatementCompiler? _compiler;

    public PreparedStatements()
        : this(Limits.PreparedStatementsMax, Limits.PreparedStatementBytesMax)
    {
    }

    public int Count => _byId.Count;

    public PreparedIdChoice Ids { get; } = new();

    /// <summary>Called after a client has prepared a statement.</summary>
    public Action? Changed { get; set; }

    /// <summary>Takes the statements from before a restart. Call it before the first request.</summary>
    public void Load(IEnumerable<SavedStatement> saved, StatementCompiler compiler)
    {
        _compiler = compiler;
        foreach (var statement in saved)
        {
            _saved[statement.Id] = statement;
        }
    }

    /// <summary>
    /// The statements to keep across a restart: the newest first, and last those that were not used since the previous one.
    /// </summary>
    public List<SavedStatement> ToSave()
    {
        PreparedStatement[] cached;
        using (_gate.Enter())
        {
            cached = [.. _inOrder];
        }

        var unused = _saved.Values.OrderBy(static one => (one.Id.High, one.Id.Low));
        return [.. Enumerable.Reverse(cached).Select(static one => one.ToSaved()).OfType<SavedStatement>().Concat(unused)];
    }

    public PreparedStatement? Find(ReadOnlySpan<byte> id)
    {
        if (id.Length != PreparedId.Size)
        {
            return null;
        }

        if (!_byId.TryGetValue(PreparedId.Read(id), out var statement))
        {
            return _saved.TryGetValue(PreparedId.Read(id), out var saved) ? Restore(saved) : _byId.GetValueOrDefault(PreparedId.Read(id));
        }

        if (!statement.WasUsed)
        {
            statement.WasUsed = true;
        }

        return statement;
    }

    /// <summary>Adds the statement, or returns the cached one with the same id.</summary>
    public PreparedStatement Add(PreparedStatement statement)
    {
        using (_gate.Enter())
        {
            if (_byId.TryGetValue(statement.Id, out var known))
            {
                return known;
            }

            if (_saved.TryGetValue(statement.Id, out var saved))
            {
                statement.Continue(saved);
            }

            _byId[statement.Id] = statement;
            _saved.TryRemove(statement.Id, out _);
            _inOrder.Enqueue(statement);
            _bytes += statement.Bytes;
            while ((_inOrder.Count > countMax || _bytes > bytesMax) && _inOrder.Count > 1)
            {
                EvictOne();
            }

            return statement;
        }
    }

    /// <returns>Null if the schema has changed so that clients must prepare the statement again.</returns>
    private PreparedStatement? Restore(SavedStatement saved)
    {
        try
        {
            var compiled = _compiler!.Compile(saved.Text, saved.Keyspace);
            return SavedStatement.IdOf(compiled.Markers) == saved.Markers
                ? Add(new PreparedStatement(saved.Id, saved.Keyspace, saved.Text, compiled))
                : null;
        }
        catch (Exception e) when (e is CqlInvalidException or CqlSyntaxException)
        {
            return null;
        }
    }

    /// <summary>Evicts one statement. The loop terminates because each skipped statement has its reference bit cleared.</summary>
    private void EvictOne()
    {
        while (true)
        {
            var oldest = _inOrder.Dequeue();
            if (oldest.WasUsed)
            {
                oldest.WasUsed = false;
                _inOrder.Enqueue(oldest);
                continue;
            }

            _byId.TryRemove(oldest.Id, out _);
            _bytes -= oldest.Bytes;
            return;
        }
    }
}
