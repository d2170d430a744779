using System.Net;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Transport;

/// <summary>Logs refused peer connections, once an hour for each address and reason, so that retries do not fill the log.</summary>
internal sealed class RefusalMemory(ILogger logger, TimeProvider time)
{
    private readonly OncePerPeriod<(IPAddress, HandshakeRefusal)> _logged = new(TimeSpan.FromHours(1), kindsMax: 1_024, time);

    public void Refused(IPEndPoint from, HandshakeRefusal refusal, in Handshake ours, in Handshake theirs)
    {
        if (_logged.IsFirst((from.Address, refusal)))
        {
            TransportLog.Refused(logger, from, refusal, "this node", ours, theirs);
        }
    }

    public void Malformed(IPEndPoint from, string reason)
    {
        if (_logged.IsFirst((from.Address, HandshakeRefusal.Malformed)))
        {
            TransportLog.IncomingMalformed(logger, from, reason);
        }
    }
}
