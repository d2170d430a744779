using System.Buffers;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>Builds Paxos proposals for one partition that all carry the same mutation.</summary>
internal static class Proposals
{
    public static byte[] Mutation { get; } = Written();

    public static Guid Request { get; } = new(2, 0, 0, new byte[8]);

    public static Proposal Of(long after, long stamp, Guid? id = null) => new(after, stamp, id ?? Request, Mutation);

    private static byte[] Written()
    {
        var (mutation, row) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var cells = new RowWriter(row);
        cells.RowDeletion(new Deletion(new WriteTimestamp(1), new CreationTime(1)));
        cells.Finish();
        var writer = new MutationWriter(mutation, new StorageId(7), Partitioner.TokenOf("a"u8), new CreationTime(1), "a"u8);
        writer.Entry([(byte)EntryKind.Static], row.WrittenSpan);
        writer.Finish();
        return mutation.WrittenSpan.ToArray();
    }
}
