using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>
/// One attempt to fetch all of a Raft group's rows from another member. Each page is durable before the next is requested. Both nodes keep
/// applying entries meanwhile, which is harmless, because rows are merged and applying an entry is idempotent.
/// </summary>
/// <param name="earlierTimeouts">How many earlier attempts have timed out.</param>
internal sealed class RowsFetch(GroupParts parts, GroupId group, NodeId source, long least, int earlierTimeouts = 0)
{
    /// <summary>Short at first, to leave a silent source soon. It grows until a slow source can begin to answer in time.</summary>
    private static readonly Backoff PageTimeout = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(5));

    public bool HasTimedOut { get; private set; }

    /// <param name="removal">The removal of the old rows. It must already be queued, so that it removes nothing applied later.</param>
    /// <returns>The highest timestamp that the rows include; null if the fetch failed.</returns>
    public async Task<long?> RunAsync(RowsRemoval removal, CancellationToken cancellationToken)
    {
        try
        {
            return await removal.Done == WriteResult.Durable && removal.Removed is { } scope ? await FetchAsync(scope, cancellationToken) : null;
        }
        catch (MalformedDataException exception)
        {
            GroupLog.Malformed(parts.Logger, source, exception.Message);
            return null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<long?> FetchAsync(GroupScope scope, CancellationToken cancellationToken)
    {
        var stamp = 0L;
        byte[] from = [];
        do
        {
            var (request, timeout) = (new RowsRequest(group, least, from).ToBytes(), PageTimeout.After(earlierTimeouts));
            var reply = await parts.Messenger.AskAsync(source, Verb.GroupRows, request, timeout, scope.Epoch, cancellationToken);
            if (reply.Status != ReplyStatus.Ok)
            {
                HasTimedOut = reply.Status == ReplyStatus.Timeout;
                return null;
            }

            var (pageStamp, next, rows) = Read(scope, reply.Body);
            stamp = Math.Max(stamp, pageStamp);
            if (next.Length > 0 && next.AsSpan().SequenceCompareTo(from) <= 0)
            {
                throw new MalformedDataException("a page of rows that does not lead on");
            }

            if (rows is not null && (!parts.Writer.TryEnqueue(rows) || await rows.Done != WriteResult.Durable || !IsWanted(scope)))
            {
                return null;
            }

            from = next;
        }
        while (from.Length > 0);
        return stamp;
    }

    /// <summary>Whether fetched rows may still be stored. False once a split-off group has started, since they could be older than that group's rows.</summary>
    private bool IsWanted(GroupScope scope) => parts.GroupTables.HasPartsAsOf(group, scope.Epoch);

    private (long Stamp, byte[] Next, RestoreWrite? Rows) Read(GroupScope scope, byte[] body)
    {
        var reader = new ByteReader(body);
        var stamp = reader.ReadInt64();
        var next = reader.ReadBlock(Limits.DataKeyBytesMax, "key").ToArray();

        // The rows are length-prefixed, so that a truncated page is rejected even if it ends at a row boundary.
        var entries = reader.ReadBlock(Limits.PeerFrameBytesMax, "rows").ToArray();
        reader.ExpectEnd("a page of rows");
        reader = new ByteReader(entries);
        var oldest = long.MaxValue;
        var partitionKey = new PooledBuffer();
        while (EntryList.TryRead(ref reader, out var key, out var row))
        {
            partitionKey.Clear();
            var entryKeyAt = DataKey.Read(key, out var table, out var token, partitionKey);
            if (Partitioner.TokenOf(partitionKey.Span) != token)
            {
                throw new MalformedDataException("a row with a token that is not its key's");
            }

            if (parts.GroupTables.GroupOf(table, token) is not { } owner || !scope.Groups.Contains(owner))
            {
                // The table was dropped meanwhile, or is not known here yet. Fail this fetch; the retry uses newer metadata.
                throw new MalformedDataException($"a row of table {table}, which is none of the group's as far as is known here");
            }

            Model.Mutations.MutationReader.ValidateEntryKey(key[entryKeyAt..]);
            RowMerge.ValidateStored(row);
            oldest = Math.Min(oldest, RowPurge.OldestPurgeable(row));
        }

        partitionKey.Release();
        return (stamp, next, entries.Length == 0 ? null : RestoreWrite.Rows(entries, oldest, () => IsWanted(scope)));
    }
}
