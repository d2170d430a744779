using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;

namespace Coterie.Coordinator.Writes;

/// <summary>Forwards a write from another data centre to the replicas in this one, and returns their answers. It stores no hints.</summary>
public sealed class RelayHandler(IMessenger messenger, ILiveness liveness, TimeProvider time) : IRequestHandler
{
    public void Handle(in Request request)
    {
        var write = RelayedWrite.Read(request.Body);
        var verb = write.IsStamped ? Verb.MutateStamped : Verb.Mutate;
        var answers = new Answers(request.Reply, write.Targets.Length);

        // Give the replicas only half of the remaining time. The reply then still reaches the coordinator if one replica is silent, and the
        // acknowledgements of the others are not lost.
        var timeout = time.GetElapsedTime(time.GetTimestamp(), request.Deadline) / 2;
        for (var slot = 0; slot < write.Targets.Length; slot++)
        {
            if (liveness.IsAlive(write.Targets[slot]))
            {
                // The coordinator's epoch goes along, so that a replica refuses a write whose range has moved.
                messenger.Send(write.Targets[slot], verb, write.Mutation, timeout, answers, slot, request.Epoch);
            }
            else
            {
                answers.OnReply(slot, ReplyStatus.Unreachable, []);
            }
        }
    }

    private sealed class Answers(ReplyTo reply, int count) : IReplySink
    {
        private readonly byte[] _statuses = new byte[count];
        private int _answered;

        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
        {
            _statuses[slot] = (byte)status;
            if (Interlocked.Increment(ref _answered) == _statuses.Length)
            {
                reply.Send(ReplyStatus.Ok, _statuses);
            }
        }
    }
}
