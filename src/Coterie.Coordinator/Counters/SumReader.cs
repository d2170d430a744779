using System.Runtime.CompilerServices;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Reads.Reconciliation;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Model.Consistency;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Counters;

/// <summary>
/// Merges this replica's counter rows with those of as many others as an increment's level requires. A sum that continued from this
/// replica's rows alone would undo a deletion that it has missed.
/// </summary>
/// <remarks>It neither compares digests nor repairs, because the replicas of a busy counter always differ.</remarks>
internal sealed class SumReader(ReadRoundSender rounds)
{
    /// <param name="own">This replica's encoded <see cref="ReadReply"/> to the request's command.</param>
    /// <returns>The outcome of the read, and the merged rows if it has succeeded.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<(RequestOutcome Outcome, ReadResponse? Rows)> ReadAsync(ReadRequest request, ReplicaSet replicas, byte[] own)
    {
        // LOCAL_ONE arrives as a count. SimpleStrategy has no local scope, so ONE looks the same there.
        var awaitsSecond = request.Requirement.Count == 1
            && (request.Requirement.Scope == RequirementScope.LocalDatacenter || request.Keyspace.Replication is SimpleStrategy)
            && TwoCopies.AreAwaited(replicas, request.Requirement with { Share = ReplicaShare.MajorityOrOne }, rounds.Liveness);
        var (requirement, timeout) = awaitsSecond
            ? (request.Requirement.Exactly(2), TwoCopies.ReadWait(request.Timeout))
            : (request.Requirement, request.Timeout);
        var context = new ReadContext(request.Keyspace, request.Table, requirement, timeout, rounds.DeadlineAfter(timeout), Report: null)
        {
            Placed = rounds.Cluster.Metadata.Current.Epoch,
        };
        Participant[] known = [new(replicas.Nodes.IndexOf(rounds.Cluster.Self), own)];
        var round = await rounds.AskAsync(request.Command, replicas, context, ReadMode.Rows, known);
        return (round.Outcome, round.Verdict == ReadVerdict.Complete ? Merged(request.Command, own, round.Participants!)
            : awaitsSecond ? ReadReply.Decode(own)
            : null);
    }

    private static ReadResponse Merged(ReadCommand command, byte[] own, IReadOnlyList<Participant> participants)
    {
        byte[][] replies = [own, .. participants.Select(static one => one.Rows!).Where(rows => !rows.AsSpan().SequenceEqual(own))];
        if (replies.Length == 1)
        {
            return ReadReply.Decode(own);
        }

        var merged = Reconciler.Of(command, replies).Reconcile();
        return new ReadResponse(merged.Partitions, merged.StoppedAfter);
    }
}
