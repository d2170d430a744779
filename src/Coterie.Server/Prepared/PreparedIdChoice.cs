using System.Collections.Concurrent;
using System.Net;
using Coterie.Model;
using Coterie.Model.Formats;

namespace Coterie.Server.Prepared;

/// <summary>
/// Chooses the id of a prepared statement. Up to 0.9.0 it always included the session's keyspace; from format level 9 on, only if the statement depends on it.
/// A driver that prepares again after an Unprepared error fails unless it gets the id that it holds, so a client that has just asked for either id gets that one.
/// </summary>
internal sealed class PreparedIdChoice
{
    private static readonly FormatLevel Since = new(9);

    /// <summary>Unknown ids that clients have asked for, each with a number that rises.</summary>
    private readonly ConcurrentDictionary<(IPAddress Client, PreparedId Id), long> _missed = [];
    private long _misses;

    /// <summary>The client is about to be answered with Unprepared.</summary>
    public void Missed(IPAddress client, ReadOnlySpan<byte> id)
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

        _missed[(client, PreparedId.Read(id))] = number;
    }

    /// <summary>For a statement that does not depend on the keyspace that the session has.</summary>
    public PreparedId Choose(IPAddress client, PreparedId withKeyspace, PreparedId without, FormatLevel level) =>
        _missed.GetValueOrDefault((client, withKeyspace)).CompareTo(_missed.GetValueOrDefault((client, without))) switch
        {
            > 0 => withKeyspace,
            < 0 => without,
            _ => level >= Since ? without : withKeyspace,
        };
}
