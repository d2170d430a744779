using System.Collections.Concurrent;
using System.Net;

namespace Coterie.Server.Cql.Prepared;

/// <summary>
/// Chooses a prepared statement's id. It covers the session's keyspace only if the statement depends on that keyspace, but a client may
/// hold an id from below format level 9, which always did. A driver that prepares again after an Unprepared error fails unless it gets the
/// same id as before. So a client that just got that error for one of the two possible ids gets that id.
/// </summary>
internal sealed class PreparedIdChoice
{
    /// <summary>Unknown ids that clients asked for, each with a sequence number. Port 0 stands for all of a host's connections, because a driver may prepare
    /// the statement again on a different connection.</summary>
    private readonly ConcurrentDictionary<(IPAddress Client, int Port, PreparedId Id), long> _missed = [];
    private long _misses;

    /// <summary>Records that the client is about to get an Unprepared error for this id.</summary>
    public void Missed(IPEndPoint client, ReadOnlySpan<byte> id)
    {
        if (id.Length != PreparedId.Size)
        {
            return;
        }

        var number = Interlocked.Increment(ref _misses);
        if (number % Limits.PreparedMissesMax == 0)
        {
            foreach (var old in _missed.Where(one => one.Value < number - Limits.PreparedMissesMax))
            {
                _missed.TryRemove(old);
            }
        }

        _missed[(client.Address, client.Port, PreparedId.Read(id))] = _missed[(client.Address, 0, PreparedId.Read(id))] = number;
    }

    /// <summary>Chooses between the two possible ids of a statement that does not depend on the session's keyspace.</summary>
    public PreparedId Choose(IPEndPoint client, PreparedId withKeyspace, PreparedId without)
    {
        var order = Order(client.Port) is not 0 and var own ? own : Order(0);
        return order > 0 ? withKeyspace : without;

        int Order(int port) => _missed.GetValueOrDefault((client.Address, port, withKeyspace)).CompareTo(_missed.GetValueOrDefault((client.Address, port, without)));
    }
}
