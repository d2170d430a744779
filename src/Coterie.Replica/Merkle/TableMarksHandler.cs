using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Replica.Paxos;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>Reports which tables have had no writes, so that replicas can skip comparing them again. Does not read the disk.</summary>
/// <remarks>A conditional write can be acknowledged before any replica has it in its rows, so a pending one counts as a write.</remarks>
public sealed class TableMarksHandler(ClusterContext cluster, MerkleLeaves leaves, PendingProposals proposals) : IRequestHandler
{
    private static readonly TimeSpan CommitTime = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(20);

    /// <summary>A sender with earlier metadata gets no marks, since writes may go to tables or replicas unknown to it.</summary>
    public void Handle(in Request request)
    {
        if (IsBehind(request.Epoch))
        {
            request.Reply.Send(ReplyStatus.Moved, []);
            return;
        }

        var pending = proposals.PendingSince(long.MaxValue, isOfDatacenter: false).Select(static one => one.Table.Value).ToHashSet();
        var marks = leaves.Marks();
        marks = marks with { Tables = marks.Tables.ExceptBy(pending, static pair => pair.Key).ToDictionary() };
        request.Reply.Send(ReplyStatus.Ok, marks.ToBytes());
    }

    /// <summary>The table's mark, once the proposals that were pending at the timestamp have ended; null if they do not end soon.</summary>
    /// <param name="epoch">The epoch of the request.</param>
    public async Task<long?> MarkAfterProposalsAsync(StorageId table, ReplicaGroup group, long timestamp, Epoch epoch)
    {
        // A commit follows its accept after one round trip, or after three if the fast path fails.
        for (var waited = Wait; IsPending(); waited += Wait)
        {
            if (waited > cluster.Distances.Wait(CommitTime, trips: 3))
            {
                return null;
            }

            await Task.Delay(Wait, cluster.Time);
        }

        return IsBehind(epoch) ? null : leaves.Marks(table).Of(table);

        bool IsPending() => proposals.PendingSince(timestamp, isOfDatacenter: false)
            .Any(one => one.Table == table && group.Contains(one.Token));
    }

    private bool IsBehind(Epoch epoch) => epoch < cluster.Metadata.Current.Epoch;
}
