using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>Visits, in batches, every partition for which another replica has Paxos state (<see cref="PartitionNames"/>).</summary>
public static class RememberedPartitions
{
    private const int AtOnce = 64;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <param name="of">The replica to query.</param>
    /// <param name="isWanted">Filters partitions by their storage key prefix.</param>
    /// <param name="visit">Processes one partition; returns false if it did not complete.</param>
    /// <returns>True if the replica listed all its partitions and every visit completed.</returns>
    /// <exception cref="Model.MalformedDataException">The reply was not a list of partitions.</exception>
    public static async Task<bool> TryVisitAsync(
        IMessenger messenger, NodeId of, Func<ReadOnlyMemory<byte>, bool> isWanted, Func<ReadOnlyMemory<byte>, Task<bool>> visit, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> after = default;
        do
        {
            var reply = await messenger.AskAsync(of, Verb.PartitionNames, after.Span, MaxWait, cancellationToken);
            if (reply.Status != ReplyStatus.Ok)
            {
                return false;
            }

            var names = PartitionNames.Read(reply.Body);
            foreach (var some in names.Partitions.Where(isWanted).Chunk(AtOnce))
            {
                var isDone = true;
                foreach (var one in some.Select(visit).ToList())
                {
                    isDone &= await one;
                }

                if (!isDone)
                {
                    return false;
                }
            }

            after = names.Next;
        }
        while (!after.IsEmpty);
        return true;
    }
}
