using System.Net;
using Coterie.Model.Threading;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Transport;

/// <summary>
/// Logs each refusal reason once per address, so that a client that retries cannot flood the log. When full, it is cleared and logs each
/// once more.
/// </summary>
internal sealed class RefusalMemory(ILogger logger)
{
    private const int CountMax = 1_024;

    private readonly TrackedLock _lock = new();
    private readonly HashSet<(IPAddress Address, HandshakeRefusal Refusal)> _said = [];

    public void Refused(IPEndPoint from, HandshakeRefusal refusal, in Handshake ours, in Handshake theirs)
    {
        if (IsNew(from, refusal))
        {
            TransportLog.Refused(logger, from, refusal, "this node", ours, theirs);
        }
    }

    public void Malformed(IPEndPoint from, string reason)
    {
        if (IsNew(from, HandshakeRefusal.Malformed))
        {
            TransportLog.IncomingMalformed(logger, from, reason);
        }
    }

    private bool IsNew(IPEndPoint from, HandshakeRefusal refusal)
    {
        using (_lock.Enter())
        {
            if (_said.Count >= CountMax)
            {
                _said.Clear();
            }

            return _said.Add((from.Address, refusal));
        }
    }
}
