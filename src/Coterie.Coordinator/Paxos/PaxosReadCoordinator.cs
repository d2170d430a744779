using System.Buffers;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Reads;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Paxos;

/// <summary>
/// Coordinates SERIAL and LOCAL_SERIAL reads in leaderless keyspaces. It first finishes any pending Paxos proposal and ensures that a
/// majority has the latest commit. A quorum read then sees every decided write.
/// </summary>
internal sealed class PaxosReadCoordinator(
    PartitionProposer proposer, IReadCoordinator reads, ReplicaMaps maps, TableIndex tables, TimeProvider time) : IReadCoordinator
{
    public async ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
    {
        var began = time.GetTimestamp();
        var isLocal = request.Requirement.Scope == RequirementScope.LocalDatacenter;
        var (replicas, voters) = Voters.Find(maps, request.Keyspace.Name, request.Command.Token, isLocal);
        if (proposer.CountAlive(voters) is var alive && alive < voters.Majority)
        {
            return Failed(new RequestOutcome(RequestResult.Unavailable, voters.Majority, alive, 0, DataPresent: false));
        }

        return await TryFinishAsync(
            () => Voters.Find(maps, request.Keyspace.Name, request.Command.Token, isLocal).Voters, Voters.Encode(request.Command), request.Timeout)
            ? await reads.ReadAsync(request with { IsSerial = false, Timeout = request.Timeout - time.GetElapsedTime(began) })
            : Failed(replicas.OutcomeOf(RequestResult.Timeout));
    }

    /// <summary>
    /// Finishes the partition's pending Paxos proposals. Returns true if all that were pending at the call are resolved and a majority has
    /// the result, or if the table is gone.
    /// </summary>
    /// <param name="partition">The partition's key prefix in the store.</param>
    /// <param name="isLocal">Whether to finish this data centre's proposals, among its replicas, or else those of all replicas.</param>
    public async Task<bool> TryFinishAsync(ReadOnlyMemory<byte> partition, bool isLocal, TimeSpan timeout)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.Read(partition.Span, out var table, out var token, key);
        var read = new ReadCommand { Table = table, NowSeconds = 0, PartitionKey = key.WrittenMemory, Token = token, Slices = [], Limit = 1 };
        return tables.KeyspaceOf(table) is not { } keyspace
            || await TryFinishAsync(
                () => Voters.Find(maps, keyspace.Name, token, isLocal).Voters.Remaining(maps.Metadata.Ring.Gone),
                Voters.Encode(read),
                timeout);
    }

    /// <param name="find">Returns the current Paxos participants, which change if the range moves.</param>
    /// <param name="read">An encoded read command that identifies the partition.</param>
    private async Task<bool> TryFinishAsync(Func<Voters> find, ReadOnlyMemory<byte> read, TimeSpan timeout)
    {
        var began = time.GetTimestamp();
        for (var attempt = 0; timeout - time.GetElapsedTime(began) is var left && left > TimeSpan.Zero; attempt++)
        {
            var voters = find();
            if (voters.Count == 0)
            {
                // There are no replicas to ask, as after DROP KEYSPACE. A prepare round without replicas would never complete.
                return false;
            }

            // The first attempt only queries, without a ballot: a pending proposal is usually about to be committed by its proposer.
            var ballot = attempt == 0 ? Ballot.None : proposer.NextBallot();
            var (outcome, tally) = await proposer.PrepareAsync(voters, ballot, read, withRows: false, left);
            switch (outcome)
            {
                case PromiseOutcome.Clear when tally.Leftover is { } leftover:
                    // Abandon the partly accepted proposal explicitly, because replicas that accepted it block reads until they learn its outcome.
                    if (ballot != Ballot.None)
                    {
                        await proposer.AbandonAsync(voters, ballot, leftover, left);
                    }

                    break;
                case PromiseOutcome.Clear:
                    return true;
                case PromiseOutcome.Behind:
                    await proposer.CommitAsync(voters, tally.Newest!, left);
                    break;
                case PromiseOutcome.HasPending when ballot != Ballot.None:
                    await proposer.FinishAsync(voters, ballot, tally.Pending!, left);
                    break;
                default:
                    await proposer.PauseAsync(voters, attempt, tally.ValueBytes);
                    break;
            }
        }

        return false;
    }

    private static ReadOutcome Failed(RequestOutcome outcome) => new(outcome, [], Exhausted: false, null);
}
