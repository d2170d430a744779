using System.Buffers;
using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Writes;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Coordinates conditional writes in leader-based keyspaces by compare-and-set. It evaluates the condition on the leader's rows, then asks
/// the Raft leader to write if their hash is unchanged; otherwise it evaluates again on the new rows. If no rows are expected, as with IF
/// NOT EXISTS, the first attempt assumes so and skips the read.
/// </summary>
internal sealed class ConditionalWriteCoordinator(
    ClusterContext cluster, LeaderRequests requests, OwnWrites own, WaitQueues queues, CoordinatorCounters counters) : IConditionalWriteCoordinator
{
    public async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
    {
        var placed = cluster.Maps.Metadata.Epoch;
        var members = cluster.Maps.For(request.Keyspace.Name)?.Lookup(request.Read.Token) ?? ReplicaSet.Empty;
        try
        {
            return await WriteAsync(request, members, placed);
        }
        catch (Exception e) when (e is MalformedDataException or TooMuchToCompareException)
        {
            return Ended(members, RequestResult.Failure) with { IsTooLarge = e is TooMuchToCompareException };
        }
    }

    private async Task<ConditionalOutcome> WriteAsync(ConditionalRequest request, ReplicaSet members, Epoch placed)
    {
        var began = cluster.Time.GetTimestamp();
        var seen = request.ExpectsNothing ? ObservedRows.Nothing : null;
        var wasOvertaken = false;
        using var place = queues.PlaceFor(request.Read, request.Read.Slices);
        while (true)
        {
            if (seen is null)
            {
                (var read, seen) = await ReadAsync(members, placed, request.Read, request.Timeout - cluster.Time.GetElapsedTime(began));
                if (seen is null)
                {
                    return Ended(members, read.Result, read.Alive);
                }
            }

            var decided = request.Decide(seen.Rows);
            if (decided is not { IsEmpty: false } mutation)
            {
                if (!seen.IsGuessed)
                {
                    return Ended(members, RequestResult.Success) with { IsApplied = decided is not null, Rows = seen.Rows };
                }

                seen = null;
                continue;
            }

            // Only requests that still want to write join the queue. If a contending write made the condition false, the request returned above.
            if (wasOvertaken)
            {
                place.NoteContention();
            }

            if (place.MustWait && await place.WaitAsync(members.Nodes, request.Timeout - cluster.Time.GetElapsedTime(began)))
            {
                seen = null;
                continue;
            }

            await (request.BeforeWrite?.Invoke() ?? Task.CompletedTask);
            var answer = await CompareAsync(members, request.Read, seen.Hash, mutation, request.Timeout - cluster.Time.GetElapsedTime(began));
            if (answer.Result != RequestResult.Success)
            {
                return Ended(members, answer.Result, answer.Alive);
            }

            if (answer.Reply.Verdict == LeaderVerdict.Done)
            {
                own.Acknowledged(members, request.Read.Token);
                return Ended(members, RequestResult.Success) with { IsApplied = true };
            }

            (seen, wasOvertaken) = (ObservedRows.In(answer.Reply.Rows), !seen.IsGuessed);
        }
    }

    /// <summary>Does a linearizable read of the rows at the Raft leader.</summary>
    private async Task<(LeaderAnswer Answer, ObservedRows? Seen)> ReadAsync(
        ReplicaSet members, Epoch placed, ReadCommand read, TimeSpan timeout)
    {
        var began = cluster.Time.GetTimestamp();
        while (true)
        {
            var answer = await requests.BarrierAsync(members, timeout - cluster.Time.GetElapsedTime(began));
            if (answer.Result != RequestResult.Success)
            {
                return (answer, null);
            }

            var (status, response) = await requests.ReadAsync(answer.Leader, read, timeout - cluster.Time.GetElapsedTime(began), placed);

            // Do not wait for memory: a transaction holds the rows of its other partitions meanwhile.
            if (!HeapRoom.HasForPart(status == ReplyStatus.Overloaded ? Limits.PageBytesMax : response.Length))
            {
                return (answer with { Result = RequestResult.Overloaded }, null);
            }

            switch (status)
            {
                case ReplyStatus.Ok:
                    return (answer, ObservedRows.In(response));
                case ReplyStatus.Moved:
                    return (answer with { Result = RequestResult.Moved }, null);
                case ReplyStatus.Failed or ReplyStatus.Stale:
                    // Stale means that the table was truncated or dropped.
                    return (answer with { Result = RequestResult.Failure }, null);
            }

            await requests.PauseAsync();
        }
    }

    private Task<LeaderAnswer> CompareAsync(ReplicaSet members, ReadCommand read, UInt128 expected, ReadOnlyMemory<byte> mutation, TimeSpan timeout)
    {
        var body = new ArrayBufferWriter<byte>();
        CompareAndSet.Write(body, read, expected, mutation.Span);
        return requests.WriteAsync(members, isConditional: true, body.WrittenSpan, timeout);
    }

    private ConditionalOutcome Ended(ReplicaSet members, RequestResult result, int alive = 0)
    {
        counters.WriteEnded(result);
        return new ConditionalOutcome(members.OutcomeOf(result, alive), IsApplied: false, []);
    }

    /// <summary>The rows that a condition is evaluated on, with their hash for the compare-and-set.</summary>
    private sealed record ObservedRows(IReadOnlyList<PartitionRows> Rows, UInt128 Hash, bool IsGuessed)
    {
        public static ObservedRows Nothing { get; } = new([], CompareAndSet.HashOfNothing(), IsGuessed: true);

        /// <exception cref="MalformedDataException">The bytes are not a read response.</exception>
        /// <exception cref="TooMuchToCompareException">The response has only part of the requested rows.</exception>
        public static ObservedRows In(ReadOnlyMemory<byte> response)
        {
            var rows = ReadResponse.Decode(response);
            return rows.StoppedAfter is null
                ? new ObservedRows(rows.Partitions, ReadDigest.HashOf(response.Span), IsGuessed: false)
                : throw new TooMuchToCompareException();
        }
    }
}
