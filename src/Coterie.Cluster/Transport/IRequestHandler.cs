namespace Coterie.Cluster.Transport;

/// <summary>Handles requests of some verbs. Registered with the messenger's dispatcher at startup.</summary>
public interface IRequestHandler
{
    /// <summary>
    /// Called on the thread that received the request; must be short and must not block. Answers now or later, once, through
    /// <see cref="Request.Reply"/>. <see cref="Request.Body"/> is valid during the call only.
    /// </summary>
    void Handle(in Request request);
}

/// <summary>One request as it arrives.</summary>
public readonly ref struct Request(NodeId from, Verb verb, ReadOnlySpan<byte> body, long deadline, ReplyTo reply, Epoch epoch = default)
{
    public NodeId From { get; } = from;

    public Verb Verb { get; } = verb;

    public ReadOnlySpan<byte> Body { get; } = body;

    /// <summary>The local <c>TimeProvider.GetTimestamp</c> at which the sender stops waiting. Drop expired requests unread.</summary>
    public long Deadline { get; } = deadline;

    public ReplyTo Reply { get; } = reply;

    /// <summary>The sender's metadata epoch; for a replica request, the epoch under which the replicas were chosen.</summary>
    public Epoch Epoch { get; } = epoch;
}

/// <summary>The destination of a reply. A small struct, so that a handler can store it without allocating. Reply exactly once.</summary>
public readonly record struct ReplyTo(IReplyChannel Channel, ulong RequestId)
{
    public void Send(ReplyStatus status, ReadOnlySpan<byte> body) => Channel.Reply(RequestId, status, body);
}

/// <summary>Carries replies back over a connection or the local link. Thread-safe; a reply to a closed connection is dropped.</summary>
public interface IReplyChannel
{
    void Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body);
}
