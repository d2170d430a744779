using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Wire;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>Serves Paxos state to replicas that lost their store: lists the partitions, and returns each one's state.</summary>
public sealed class PaxosRecoveryHandler(PaxosHandler handler, PaxosParts parts) : IRequestHandler
{
    public void Handle(in Request request)
    {
        Work work = request.Verb == Verb.PartitionRecall
            ? new Recollection(handler, handler.States.Rent(PartitionStates.KeyOf(request.Body)), parts, request.Reply)
            : new Listing(handler.States, request.From, request.Body.ToArray(), parts, request.Reply);
        work.Start();
    }

    /// <summary>A request that needs the disk, and so runs on the I/O pool.</summary>
    private abstract class Work(PaxosParts parts, ReplyTo reply) : IStorageWork
    {
        public void Start()
        {
            if (!parts.Engine.TrySchedule(this))
            {
                End(ReplyStatus.Overloaded, []);
            }
        }

        public void Run()
        {
            try
            {
                End(ReplyStatus.Ok, Answer());
            }
            catch (Exception exception)
            {
                // No exception may escape into the I/O pool.
                ReplicaLog.PaxosFailed(parts.Logger, exception);
                End(ReplyStatus.Failed, []);
            }
        }

        protected abstract byte[] Answer();

        protected virtual void End(ReplyStatus status, ReadOnlySpan<byte> answer) => reply.Send(status, answer);
    }

    /// <summary>Returns a partition's state, as <see cref="ReplyStatus.Incomplete"/> if it has yet to be recovered here.</summary>
    private sealed class Recollection(PaxosHandler handler, Partition partition, PaxosParts parts, ReplyTo reply) : Work(parts, reply)
    {
        private bool _isIncomplete;

        protected override byte[] Answer()
        {
            // Ask before the state is read, since the recovery may end in between.
            _isIncomplete = handler.MustRecall(partition);
            handler.States.TryLoad(partition, cachedOnly: false);
            return partition.State.ToBytes();
        }

        protected override void End(ReplyStatus status, ReadOnlySpan<byte> answer)
        {
            handler.States.Return(partition);
            base.End(status == ReplyStatus.Ok && _isIncomplete ? ReplyStatus.Incomplete : status, answer);
        }
    }

    /// <summary>Lists the partitions with Paxos state that the requesting node also replicates.</summary>
    private sealed class Listing(PartitionStates states, NodeId other, byte[] after, PaxosParts parts, ReplyTo reply) : Work(parts, reply)
    {
        private readonly PaxosParts _parts = parts;

        protected override byte[] Answer() => states.NamesAfter(after, IsListed).ToBytes();

        private bool IsListed(ReadOnlyMemory<byte> partition) =>
            _parts.MaintainsStateOf(DataKey.TableOf(partition.Span)) && _parts.Horizons.ReplicasOf(partition.Span).Contains(other);
    }
}
