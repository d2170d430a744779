using System.Security.Cryptography;
using System.Text;
using Coterie.Backups.Context;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Backups.Restores;

/// <summary>Copies one slice: merges the rows of all replicas as a read would, and writes the live data to the target table.</summary>
/// <param name="ordered">Returns the time of the contact node's last order.</param>
internal sealed class SliceCopy(Slice slice, BackupContext node, Func<CreationTime> ordered)
{
    /// <summary>Larger rows are split into several mutations.</summary>
    private const int RowBytesMax = 1024 * 1024;

    /// <summary>
    /// The row size limit for leader-based keyspaces. The leader timestamps each mutation, and list order depends on that timestamp, so a
    /// row is not split as long as it fits in one mutation with its keys.
    /// </summary>
    private const int LeaderRowBytesMax = Limits.MutationBytesMax - (1024 * 1024);

    private volatile SliceProgress _progress = new(slice.After, 0, 0, []);

    /// <summary>
    /// The number of rows that are written beyond the token that the progress has reached. They are written again after a failure, so the
    /// progress does not count them yet.
    /// </summary>
    private long _openRows;

    public Slice Slice => slice;

    public SliceProgress Progress => _progress;

    private Token Reached => new(_progress.Reached);

    public void Fail(string failure, bool isFatal) => _progress = _progress with { Failure = failure, IsFatal = isFatal };

    /// <exception cref="BackupException">The backup is damaged, or the cluster does not accept the rows.</exception>
    /// <exception cref="IOException">This node cannot copy the slice.</exception>
    public async Task RunAsync(BackupReader backup, IntentResolver intents, CancellationToken cancellationToken)
    {
        var cluster = node.Metadata;
        var table = Find(backup.Plan.Metadata, slice.Table) ?? throw new IOException("the backup has no such table");
        var target = Find(cluster, slice.Target) ?? throw new IOException("the table was dropped or truncated in the meantime");
        var keyspace = cluster.Keyspaces[target.Keyspace];
        var counted = new CountingId(new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{backup.Plan.Backup} {table.Id}")).AsSpan(0, 16)));
        var writer = new RestoreWriter(node, keyspace, target, ordered)
        {
            Ceiling = new RestoredCeiling(node, keyspace, target, backup.Plan.StampCeilingOf(table)),
        };
        while (Reached.Value < slice.End)
        {
            var (limit, releases) = intents.MayHaveIntents(table)
                ? await intents.ResolveAsync(table, Reached, new Token(slice.End), ordered(), cancellationToken)
                : (new Token(slice.End), []);
            var end = await backup.ReadAsync(table, () => Reached, limit, stretch => WriteAsync(stretch, releases), cancellationToken);
            _progress = _progress with { Reached = end.Value, Rows = _progress.Rows + _openRows };
        }

        async Task WriteAsync(Stretch stretch, List<ReadOnlyMemory<byte>> releases)
        {
            _openRows = 0;
            var now = ordered();
            using var rows = new MergedRows([.. stretch.Cursors, new MutationRows(releases, stretch.After, stretch.End)]);
            var content = RowContent.Of(table, target, counted, keyspace.IsLeaderBased ? now : null);
            var live = new LiveRowMutations(rows, content, target.StorageId, now, keyspace.IsLeaderBased ? LeaderRowBytesMax : RowBytesMax);
            await writer.WriteAsync(live.Next, Advance, cancellationToken);
            if (live.HasDroppedExpiring)
            {
                backup.Note($"some rows of {table.Keyspace}.{table.Name} have expired, and are not restored");
            }

            if (live.HasKeptExpiringSoon)
            {
                backup.Note($"some rows of {table.Keyspace}.{table.Name} expire within a day, at their original times");
            }
        }
    }

    private static TableSchema? Find(ClusterMetadata metadata, uint storage) =>
        RestoreMark.TablesOf(metadata).FirstOrDefault(table => table.StorageId.Value == storage);

    private void Advance(RestorePage page)
    {
        _openRows += page.Rows;
        if (page.Last.Value - 1 > _progress.Reached)
        {
            _progress = _progress with { Reached = page.Last.Value - 1, Rows = _progress.Rows + _openRows - page.RowsOfLast };
            _openRows = page.RowsOfLast;
        }
    }
}
