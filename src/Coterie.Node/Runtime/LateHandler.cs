using Coterie.Cluster.Transport;

namespace Coterie.Node.Runtime;

/// <summary>A handler that is registered before the node is a member, and there only when it serves. Until then it takes nothing.</summary>
internal sealed class LateHandler : IRequestHandler
{
    private volatile IRequestHandler? _handler;

    public void Set(IRequestHandler handler) => _handler = handler;

    public void Handle(in Request request)
    {
        if (_handler is { } handler)
        {
            handler.Handle(request);
        }
        else
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }
}
