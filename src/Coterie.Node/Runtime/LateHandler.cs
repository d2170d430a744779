using Coterie.Cluster.Transport;

namespace Coterie.Node.Runtime;

/// <summary>A placeholder that is registered before the real handler exists. It replies Overloaded until the real handler is set.</summary>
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
