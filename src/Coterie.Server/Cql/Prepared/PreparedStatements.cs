using System.Collections.Concurrent;
using Coterie.Model.Threading;

namespace Coterie.Server.Cql.Prepared;

/// <summary>
/// A node's prepared statement cache, bounded by count and by the bytes of texts and plans. Eviction is second chance, which approximates
/// LRU without a lock or list update on each use. The cache does not survive a restart: an unknown id gets an Unprepared error, and drivers
/// prepare again.
/// </summary>
internal sealed class PreparedStatements(int countMax, long bytesMax)
{
    private readonly ConcurrentDictionary<PreparedId, PreparedStatement> _byId = new();
    private readonly TrackedLock _gate = new();
    private readonly Queue<PreparedStatement> _inOrder = new();
    private long _bytes;

    public PreparedStatements()
        : this(Limits.PreparedStatementsMax, Limits.PreparedStatementBytesMax)
    {
    }

    public int Count => _byId.Count;

    public PreparedIdChoice Ids { get; } = new();

    public PreparedStatement? Find(ReadOnlySpan<byte> id)
    {
        if (id.Length != PreparedId.Size || !_byId.TryGetValue(PreparedId.Read(id), out var statement))
        {
            return null;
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

            _byId[statement.Id] = statement;
            _inOrder.Enqueue(statement);
            _bytes += statement.Bytes;
            while ((_inOrder.Count > countMax || _bytes > bytesMax) && _inOrder.Count > 1)
            {
                EvictOne();
            }

            return statement;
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
