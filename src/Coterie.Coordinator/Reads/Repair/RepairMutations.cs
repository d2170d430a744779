using System.Buffers;
using Coterie.Coordinator.Reads.Reconciliation;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Reads.Repair;

/// <summary>Encodes missing entries as read repairs: size-limited mutations of one partition, each prefixed with a horizon.</summary>
internal static class RepairMutations
{
    private const int BytesWanted = 1024 * 1024;

    /// <summary>Larger rows are split, so that each part with its keys and header stays within the mutation size limit.</summary>
    private const int RowBytesWanted = Limits.RowBytesMax / 2;

    /// <param name="repairs">The entries that the replica is missing.</param>
    /// <param name="table">The table's storage id.</param>
    /// <param name="created">
    /// The repair's creation time, which is when the read began. The original mutations are older by an unknown amount; a repair only
    /// states what a replica still held at that time.
    /// </param>
    /// <param name="horizon">The lowest horizon of the responses. A replica that has swept with a later one refuses the repair.</param>
    public static List<byte[]> Of(IReadOnlyList<PartitionRepair> repairs, StorageId table, CreationTime created, CreationTime horizon)
    {
        var mutations = new List<byte[]>();
        var destination = new ArrayBufferWriter<byte>();
        foreach (var repair in repairs)
        {
            var entries = Sendable(repair.Entries);
            for (var next = 0; next < entries.Count;)
            {
                destination.ResetWrittenCount();
                ReadReply.Begin(horizon, destination);
                var writer = new MutationWriter(destination, table, repair.Token, created, repair.PartitionKey.Span);
                var count = 0;
                do
                {
                    writer.Entry(entries[next].EntryKey.Span, entries[next].Row.Span);
                    next++;
                    count++;
                }
                while (next < entries.Count && count < Limits.MutationEntriesMax
                    && destination.WrittenCount + entries[next].Row.Length < BytesWanted);

                writer.Finish();
                mutations.Add(destination.WrittenSpan.ToArray());
            }
        }

        return mutations;
    }

    /// <summary>Encodes all replicas' repairs for a reserve replica whose state is unknown. Duplicate entries are harmless.</summary>
    public static List<byte[]> OfAll(IReadOnlyList<List<PartitionRepair>> lacks, StorageId table, CreationTime created, CreationTime horizon)
    {
        var all = new List<PartitionRepair>();
        foreach (var repairs in lacks)
        {
            all.AddRange(repairs);
        }

        return Of(all, table, created, horizon);
    }

    /// <summary>Splits rows that have grown beyond the limits of one write into parts that fit.</summary>
    private static List<RowEntry> Sendable(List<RowEntry> entries)
    {
        if (!entries.Exists(static entry => entry.Row.Length > Limits.CollectionElementsMax))
        {
            return entries;
        }

        var sendable = new List<RowEntry>(entries.Count);
        foreach (var entry in entries)
        {
            foreach (var part in RowParts.Of(entry.Row, RowBytesWanted, Limits.CollectionElementsMax))
            {
                sendable.Add(new RowEntry(entry.EntryKey, part));
            }
        }

        return sendable;
    }
}
