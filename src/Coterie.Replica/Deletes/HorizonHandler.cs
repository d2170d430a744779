using Coterie.Cluster.Transport;
using Coterie.Model.Messages;

namespace Coterie.Replica.Deletes;

/// <summary>Adopts a horizon from another replica before replying, so that the next read on the same connection sees it.</summary>
public sealed class HorizonHandler(ExchangeLedger exchanges) : IRequestHandler
{
    public void Handle(in Request request)
    {
        var notice = HorizonNotice.Read(request.Body);
        exchanges.Learn(notice.Table, notice.Token, notice.Horizon, request.Epoch);
        request.Reply.Send(ReplyStatus.Ok, []);
    }
}
