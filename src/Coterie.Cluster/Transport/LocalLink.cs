namespace Coterie.Cluster.Transport;

/// <summary>
/// Delivers this node's requests to itself by calling the handler directly. Like a connection, it guarantees exactly one reply by the
/// deadline, even if the handler never replies.
/// </summary>
internal sealed class LocalLink(TransportContext context, VerbDispatcher dispatcher) : IReplyChannel
{
    private readonly PendingRequests _pending = new(context.Options.InFlightMax);

    public int InFlight => _pending.Count;

    public void Send(Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot, long now, Epoch placed)
    {
        var deadline = context.Clock.After(now, timeout);
        switch (_pending.TryAdd(sink, slot, deadline, out var id))
        {
            case AppendResult.Appended:
                dispatcher.Dispatch(new Request(context.Self, verb, body, deadline, new ReplyTo(this, id), placed));
                break;
            case AppendResult.Full:
                context.AnswerHere(sink, slot, ReplyStatus.Overloaded);
                break;
            default:
                context.AnswerHere(sink, slot, ReplyStatus.Unreachable);
                break;
        }
    }

    public void Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        if (_pending.TryTake(requestId, out var reply))
        {
            // Enforce the frame size limit locally too, so that a read's success does not depend on which node is asked.
            var fits = body.Length <= PeerFrame.BodyBytesMax;
            if (!fits)
            {
                context.Counters.FailedRequests.Increment();
            }

            context.Answer(reply, fits ? status : ReplyStatus.Failed, fits ? body : []);
        }
        else
        {
            context.Counters.LateReplies.Increment();
        }
    }

    public long TakeExpired(long now, List<PendingReply> into) => _pending.TakeExpired(now, into);

    public void Close(List<PendingReply> into) => _pending.Close(into);
}
