using System.Buffers;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>Builds Paxos proposals for one partition.</summary>
internal static class TestProposals
{
    /// <summary>Creates the smallest possible proposal: the deletion of one row.</summary>
    public static Proposal New(long after, long stamp, int request)
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.RowDeletion(new Deletion(new WriteTimestamp(stamp), default));
        writer.Finish();
        byte[] key = [1];
        var mutation = new ArrayBufferWriter<byte>();
        var entries = new MutationWriter(mutation, new StorageId(7), Partitioner.TokenOf(key), new CreationTime(1), key);
        entries.Entry([(byte)EntryKind.Row, 1], row.WrittenSpan);
        entries.Finish();
        return new Proposal(after, stamp, new Guid(request, 0, 0, new byte[8]), mutation.WrittenMemory);
    }
}
