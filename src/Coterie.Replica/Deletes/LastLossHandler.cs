using System.Buffers.Binary;
using Coterie.Cluster.Transport;

namespace Coterie.Replica.Deletes;

/// <summary>Reports <see cref="Horizons.LastLoss"/>, which tells a restore whether the rows of an earlier run may be gone.</summary>
public sealed class LastLossHandler(Horizons horizons) : IRequestHandler
{
    public void Handle(in Request request)
    {
        var body = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(body, horizons.LastLoss);
        request.Reply.Send(ReplyStatus.Ok, body);
    }
}
