using System.Buffers;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.RaftGroups;
using Coterie.Coordinator.Reads;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Paxos;

/// <summary>
/// Reads at SERIAL and LOCAL_SERIAL of leaderless keyspaces: first brings to its end what is in doubt, and sees to it that a majority has all that is decided; then reads as at QUORUM, which finds that.
/// </summary>
internal sealed class AgreementReadCoordinator(PartitionProposer proposer, IReadCoordinator reads, ReplicaMaps maps, TableIndex tables, TimeProvider time) : IReadCoordinator
{
    public async ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
    {
        var began = time.GetTimestamp();
        var isLocal = request.Requirement.Scope == RequirementScope.LocalDatacenter;
        var (replicas, voters) = Voters.Find(maps, request.Keyspace.Name, request.Command.Token, isLocal);
        if (proposer.CountAlive(voters) < voters.Majority)
        {
            return Failed(replicas, RequestResult.Unavailable);
        }

        return await TryFinishAsync(() => Voters.Find(maps, request.Keyspace.Name, request.Command.Token, isLocal).Voters, Voters.Encode(request.Command), request.Timeout)
            ? await reads.ReadAsync(request with { IsSerial = false, Timeout = request.Timeout - time.GetElapsedTime(began) })
            : Failed(replicas, RequestResult.Timeout);
    }

    /// <summary>True: when this was called, nothing was in doubt that is not decided now, and a majority has it; or the table is gone.</summary>
    /// <param name="partition">As keys of its data begin.</param>
    /// <param name="isLocal">Only those of this data centre agree on it.</param>
    public async Task<bool> TryFinishAsync(ReadOnlyMemory<byte> partition, bool isLocal, TimeSpan timeout)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.Read(partition.Span, out var table, out var token, key);
        var read = new ReadCommand { Table = table, NowSeconds = 0, PartitionKey = key.WrittenMemory, Token = token, Slices = [], Limit = 1 };
        return tables.KeyspaceOf(table) is not { } keyspace || await TryFinishAsync(() => Voters.Find(maps, keyspace.Name, token, isLocal).Voters, Voters.Encode(read), timeout);
    }

    /// <param name="find">Who agrees now: the range may move meanwhile.</param>
    /// <param name="read">Names the partition.</param>
    private async Task<bool> TryFinishAsync(Func<Voters> find, ReadOnlyMemory<byte> read, TimeSpan timeout)
    {
        var began = time.GetTimestamp();
        for (var attempt = 0; timeout - time.GetElapsedTime(began) is var left && left > TimeSpan.Zero; attempt++)
        {
            var voters = find();
            // At first only a question: what is in doubt is, most often, on its way to its end.
            var ballot = attempt == 0 ? Ballot.None : proposer.NextBallot();
            var (outcome, tally) = await proposer.PrepareAsync(voters, ballot, read, withRows: false, left);
            switch (outcome)
            {
                case PromiseOutcome.Clear when tally.Leftover is { } leftover:
                    // Who has accepted it answers no read before it is told that it came to nothing.
                    if (ballot != Ballot.None)
                    {
                        await proposer.EndAsync(voters, ballot, leftover, left);
                    }

                    break;
                case PromiseOutcome.Clear:
                    return true;
                case PromiseOutcome.Behind:
                    await proposer.SettleAsync(voters, tally.Newest!, left);
                    break;
                case PromiseOutcome.InDoubt when ballot != Ballot.None:
                    await proposer.FinishAsync(voters, ballot, tally.InDoubt!, left);
                    break;
                default:
                    await proposer.PauseAsync(attempt);
                    break;
            }
        }

        return false;
    }

    private static ReadOutcome Failed(ReplicaSet replicas, RequestResult result) => new(replicas.OutcomeOf(result), [], Exhausted: false, null);
}
