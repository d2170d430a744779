using System.Buffers;
using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Writes;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Rows;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Decides on the rows that the leader has, and asks it to write if they are still those; if they are not, it decides again on what they are. So the
/// condition is CQL's and the leader's part is a comparison of hashes. Where nothing is expected to be there, as by IF NOT EXISTS, that is the first guess, without a read.
/// </summary>
public sealed class ConditionalWriteCoordinator : IConditionalWriteCoordinator
{
    private readonly ClusterContext _cluster;
    private readonly LeaderRequests _requests;
    private readonly OwnWrites _own;
    private readonly RivalLines _lines;
    private readonly CoordinatorCounters _counters;

    internal ConditionalWriteCoordinator(
        ClusterContext cluster, LeaderRequests requests, OwnWrites own, RivalLines lines, CoordinatorCounters counters)
    {
        _cluster = cluster;
        _requests = requests;
        _own = own;
        _lines = lines;
        _counters = counters;
    }

    public async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
    {
        var placed = _cluster.Maps.Metadata.Epoch;
        var members = _cluster.Maps.For(request.Keyspace.Name)?.Lookup(request.Read.Token) ?? ReplicaSet.Empty;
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
        var began = _cluster.Time.GetTimestamp();
        var seen = request.ExpectsNothing ? Seen.Nothing : null;
        var wasOvertaken = false;
        using var place = _lines.PlaceFor(request.Read, request.Read.Slices);
        while (true)
        {
            if (seen is null)
            {
                (var result, seen) = await ReadAsync(members, placed, request.Read, request.Timeout - _cluster.Time.GetElapsedTime(began));
                if (seen is null)
                {
                    return Ended(members, result);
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

            // A request whose condition a rival has spoilt has ended above. Only those that want to write again and again need a line.
            if (wasOvertaken)
            {
                place.MeetRival();
            }

            if (place.MustWait && await place.WaitAsync(members.Nodes, request.Timeout - _cluster.Time.GetElapsedTime(began)))
            {
                seen = null;
                continue;
            }

            await (request.BeforeWrite?.Invoke() ?? Task.CompletedTask);
            var answer = await CompareAsync(members, request.Read, seen.Hash, mutation, request.Timeout - _cluster.Time.GetElapsedTime(began));
            if (answer.Result != RequestResult.Success)
            {
                return Ended(members, answer.Result);
            }

            if (answer.Reply.Verdict == LeaderVerdict.Done)
            {
                _own.Acknowledged(members, request.Read.Token);
                return Ended(members, RequestResult.Success) with { IsApplied = true };
            }

            (seen, wasOvertaken) = (Seen.In(answer.Reply.Rows), !seen.IsGuessed);
        }
    }

    /// <summary>What the leader has, as a linearizable read finds it.</summary>
    private async Task<(RequestResult Result, Seen? Seen)> ReadAsync(ReplicaSet members, Epoch placed, ReadCommand read, TimeSpan timeout)
    {
        var began = _cluster.Time.GetTimestamp();
        while (true)
        {
            var answer = await _requests.BarrierAsync(members, timeout - _cluster.Time.GetElapsedTime(began));
            if (answer.Result != RequestResult.Success)
            {
                return (answer.Result, null);
            }

            var (status, response) = await _requests.ReadAsync(answer.Leader, read, timeout - _cluster.Time.GetElapsedTime(began), placed);
            switch (status)
            {
                case ReplyStatus.Ok:
                    return (RequestResult.Success, Seen.In(response));
                case ReplyStatus.Moved:
                    return (RequestResult.Moved, null);
                case ReplyStatus.Failed or ReplyStatus.Stale:
                    // Stale: the table has been truncated, or is gone.
                    return (RequestResult.Failure, null);
            }

            await _requests.PauseAsync();
        }
    }

    private Task<LeaderAnswer> CompareAsync(ReplicaSet members, ReadCommand read, UInt128 expected, ReadOnlyMemory<byte> mutation, TimeSpan timeout)
    {
        var body = new ArrayBufferWriter<byte>();
        CompareAndSet.Write(body, read, expected, DigestForm.Meaning, mutation.Span);
        return _requests.WriteAsync(members, isConditional: true, body.WrittenSpan, timeout);
    }

    private ConditionalOutcome Ended(ReplicaSet members, RequestResult result)
    {
        _counters.WriteEnded(result);
        return new ConditionalOutcome(members.OutcomeOf(result), IsApplied: false, []);
    }

    /// <summary>Rows, and what stands for them in a comparison.</summary>
    private sealed record Seen(IReadOnlyList<PartitionRows> Rows, UInt128 Hash, bool IsGuessed)
    {
        public static Seen Nothing { get; } = new([], CompareAndSet.HashOfNothing(DigestForm.Meaning), IsGuessed: true);

        /// <exception cref="MalformedDataException">Not a response.</exception>
        /// <exception cref="TooMuchToCompareException">It has only a part of what was to be read.</exception>
        public static Seen In(ReadOnlyMemory<byte> response)
        {
            var rows = ReadResponse.Decode(response);
            return rows.StoppedAfter is null
                ? new Seen(rows.Partitions, ReadDigest.HashOf(response.Span, DigestForm.Meaning), IsGuessed: false)
                : throw new TooMuchToCompareException();
        }
    }
}
