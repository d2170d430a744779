using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Backups.Restores;

/// <summary>Consecutive restored rows that have the same replicas, and fit one message.</summary>
/// <param name="placed">The epoch by which the replicas were chosen.</param>
/// <param name="wantedBytes">See <see cref="RowsStored.WantedBytes"/>.</param>
internal sealed class RestorePage(ReplicaSet replicas, Epoch placed, int wantedBytes)
{
    /// <summary>
    /// The usual size of a page. Clients' writes wait while a replica stores a page, so pages are larger only if all replicas are idle.
    /// </summary>
    private const int SmallBytes = 256 * 1024;

    private readonly List<RestoredRows> _mutations = [];
    private int _bytes;

    public ReplicaSet Replicas => replicas;

    public Epoch Placed => placed;

    public IReadOnlyList<RestoredRows> Mutations => _mutations;

    public bool IsFull => _bytes >= Math.Max(SmallBytes, wantedBytes);

    public int Rows { get; private set; }

    /// <summary>The token of the last partition, which may continue on the next page.</summary>
    public Token Last => _mutations[^1].Token;

    public int RowsOfLast { get; private set; }

    public void Add(RestoredRows rows)
    {
        RowsOfLast = rows.Rows + (_mutations.Count > 0 && Last == rows.Token ? RowsOfLast : 0);
        _mutations.Add(rows);

        // The request repeats the partition's key for each row.
        var keyBytes = DataKey.TokenStartBytes + new MutationReader(rows.Mutation.Span).PartitionKey.Length;
        _bytes += rows.Mutation.Length + (Math.Max(0, rows.Rows - 1) * keyBytes);
        Rows += rows.Rows;
    }

    /// <summary>Writes the body of a <see cref="Cluster.Transport.Verb.RestoreRows"/> request.</summary>
    /// <returns>False if it is too large, because it repeats a long partition key for each row.</returns>
    public bool TryWrite(StorageId table, CreationTime now, PooledBuffer body)
    {
        _ = body.GetSpan(Math.Min(_bytes, Limits.MutationBytesMax));
        body.WriteInt64(now.Milliseconds);
        body.WriteUInt32(table.Value);
        var key = new PooledBuffer();
        foreach (var rows in _mutations)
        {
            var reader = new MutationReader(rows.Mutation.Span);
            key.Clear();
            DataKey.WritePartition(table, reader.Token, reader.PartitionKey, key);
            for (var prefix = key.Length; reader.MoveNext(); key.Truncate(prefix))
            {
                key.Write(reader.EntryKey);
                EntryList.Write(body, key.Span, reader.Row);
                if (body.Length > Limits.MutationBytesMax)
                {
                    return false;
                }
            }
        }

        return true;
    }
}
