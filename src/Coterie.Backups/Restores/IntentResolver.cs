using System.Buffers;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Backups.Restores;

/// <summary>
/// Finishes the transactions and logged batches whose write intents are in a backup. An intent is applied if the backup has a committed
/// record of it, and is dropped otherwise. The results are entries to merge with the backup's, so a repeated slice gets the same rows.
/// </summary>
internal sealed class IntentResolver(BackupReader backup)
{
    /// <summary>
    /// How far a batch's timestamp is set above the newest one of its partition. It exceeds the differences between the timestamps within
    /// one mutation.
    /// </summary>
    private const int MarginMicroseconds = 1_000;

    private readonly DynamoCatalog _catalog = new(backup.Plan.Metadata);
    private readonly Dictionary<string, HashSet<Guid>> _committed = [];

    public bool MayHaveIntents(TableSchema table) => table.Options.Items is ItemTable
        ? _catalog.TransactionsOf(table.Keyspace) is not null
        : table.CanBeHeld && _catalog.Metadata.Keyspaces[table.Keyspace].IsLeaderBased
            && _catalog.Metadata.Keyspaces.Keys.Any(keyspace => _catalog.TransactionsOf(keyspace) is not null);

    /// <summary>Searches one stretch for intents. Returns its last token, and the mutations that release them.</summary>
    public async Task<(Token End, List<ReadOnlyMemory<byte>> Releases)> ResolveAsync(
        TableSchema table, Token after, Token limit, CreationTime now, CancellationToken cancellationToken)
    {
        List<Intent> intents = [];
        var end = await backup.ReadAsync(table, () => after, limit, SearchAsync, cancellationToken);
        var releases = new List<ReadOnlyMemory<byte>>();
        foreach (var intent in intents)
        {
            releases.Add(intent.Release((await CommittedInAsync(intent.Keyspace, now, cancellationToken)).Contains(intent.Attempt)));
        }

        return (end, releases);

        Task SearchAsync(Stretch stretch)
        {
            var live = LiveIn(stretch, table, now);
            intents = [.. _catalog.Find(table.StorageId) is { } items ? OfItems(items, live, now) : OfPartitions(table, live, now)];
            return Task.CompletedTask;
        }
    }

    private static IEnumerable<Intent> OfItems(DynamoTable table, IEnumerable<RestoredRows> live, CreationTime now)
    {
        return from row in live.SelectMany(rows => ItemsIn(table, rows))
               where row.Stored.Intent is not null
               select new Intent(table.Keyspace.Name, row.Stored.Intent!.Attempt, hasCommitted => Release(row, hasCommitted));

        ReadOnlyMemory<byte> Release(ItemRow row, bool hasCommitted)
        {
            var mutation = new ItemMutation(table, new WriteTimestamp(row.Version + 1), now);
            mutation.Add(row, new StoredItem(hasCommitted && row.Stored.Intent!.Writes ? row.Stored.Intent.Item : row.Stored.Item));
            return mutation.Finish();
        }
    }

    private static IEnumerable<Intent> OfPartitions(TableSchema table, IEnumerable<RestoredRows> live, CreationTime now)
    {
        // Track the newest timestamp of each partition with an intent, because the batch must be applied after everything in the partition.
        // The static row, which holds the intent, is read first.
        var newest = new Dictionary<Token, WriteTimestamp>();
        foreach (var rows in live)
        {
            var reader = new MutationReader(rows.Mutation.Span);
            var intent = reader.MoveNext() && reader.EntryKey.SequenceEqual(EntryKey.Static) ? PartitionIntent.InStatic(reader.Row) : null;
            if (newest.TryGetValue(rows.Token, out var earlier) || intent is not null)
            {
                newest[rows.Token] = NewestTimestamp.Later(earlier, NewestTimestamp.OfMutation(rows.Mutation.Span));
            }

            if (intent is not null)
            {
                yield return new Intent(intent.Keyspace, intent.Attempt, hasCommitted =>
                {
                    var shifted = new ArrayBufferWriter<byte>();
                    var timestamp = new WriteTimestamp(newest[rows.Token].Microseconds + MarginMicroseconds);
                    MutationShift.Write(intent.Release(hasCommitted, now).Span, timestamp, table.Lists, shifted);
                    return shifted.WrittenMemory;
                });
            }
        }
    }

    private static IEnumerable<RestoredRows> LiveIn(Stretch stretch, TableSchema table, CreationTime now)
    {
        using var merged = new MergedRows(stretch.Cursors);
        var live = new LiveRowMutations(merged, content: null, table.StorageId, now, rowBytesMax: int.MaxValue);
        while (live.Next() is { } rows)
        {
            yield return rows;
        }
    }

    private static List<ItemRow> ItemsIn(DynamoTable table, RestoredRows rows)
    {
        var items = new List<ItemRow>();
        for (var reader = new MutationReader(rows.Mutation.Span); reader.MoveNext();)
        {
            var key = new RowKey(table.Schema, reader.PartitionKey.ToArray(), reader.EntryKey.ToArray());
            items.Add(ItemRow.Of(table, key, reader.Row.ToArray()));
        }

        return items;
    }

    /// <summary>Returns the attempts that have a committed record in the keyspace. The records are read once.</summary>
    private async Task<HashSet<Guid>> CommittedInAsync(string keyspace, CreationTime now, CancellationToken cancellationToken)
    {
        if (_committed.TryGetValue(keyspace, out var known) || _catalog.TransactionsOf(keyspace) is not { } records)
        {
            return known ?? [];
        }

        var committed = new HashSet<Guid>();
        for (var after = Token.Minimum; after.Value < long.MaxValue;)
        {
            after = await backup.ReadAsync(records.Schema, () => after, new Token(long.MaxValue), CollectAsync, cancellationToken);
        }

        return _committed[keyspace] = committed;

        Task CollectAsync(Stretch stretch)
        {
            committed.UnionWith(
                from row in LiveIn(stretch, records.Schema, now).SelectMany(rows => ItemsIn(records, rows))
                let record = TransactionRecord.Of(row.Stored.Item)
                where record is { HasCommitted: true }
                select record.Attempt);
            return Task.CompletedTask;
        }
    }

    /// <param name="Keyspace">The keyspace of the transaction's record.</param>
    /// <param name="Release">Builds the mutation that removes the intent, given whether the transaction has committed.</param>
    private sealed record Intent(string Keyspace, Guid Attempt, Func<bool, ReadOnlyMemory<byte>> Release);
}
