using Coterie.Cluster.Transport;

namespace Coterie.Node.Limit;

/// <summary>A stub replica that immediately sends a fixed reply.</summary>
internal sealed class LimitHandler(byte[] answer) : IRequestHandler
{
    public void Handle(in Request request) => request.Reply.Send(ReplyStatus.Ok, answer);
}
