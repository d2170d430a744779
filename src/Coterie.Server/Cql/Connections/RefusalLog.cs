using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Cql.Connections;

/// <summary>
/// Logs refused connections without flooding the log. The first refusals for each reason are logged at once with their addresses; further
/// ones are counted and summarized once a minute.
/// </summary>
public sealed partial class RefusalLog(TimeProvider time, ILogger log)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    /// <summary>The most distinct addresses logged for one refusal reason. The count resets when the reason has not occurred for a minute.</summary>
    private const int NamedMax = 5;

    /// <summary>The most distinct reasons tracked. A limit is needed because a reason may quote untrusted input, so clients could create any number.</summary>
    private const int ReasonsMax = 20;

    private const string OtherReasons = "for other reasons than these";

    private readonly TrackedLock _gate = new();
    private readonly Dictionary<string, Refusals> _refusals = [];
    private bool _isCounting;

    public void Refused(INetworkConnection connection, string reason)
    {
        if (IsToBeNamed(connection, reason))
        {
            LogRefused(connection.RemoteEndPoint, connection.LocalEndPoint, reason);
        }
    }

    private bool IsToBeNamed(INetworkConnection connection, string reason)
    {
        using (_gate.Enter())
        {
            var kind = _refusals.ContainsKey(reason) || _refusals.Count < ReasonsMax ? reason : OtherReasons;
            if (!_refusals.TryGetValue(kind, out var refusals))
            {
                _refusals.Add(kind, refusals = new Refusals(connection.LocalEndPoint, time));
            }

            if (!_isCounting)
            {
                _isCounting = true;
                _ = LogCountsAsync();
            }

            if (refusals.Named.IsFirst(connection.RemoteEndPoint.Address))
            {
                return true;
            }

            refusals.More++;
            return false;
        }
    }

    private async Task LogCountsAsync()
    {
        do
        {
            await Task.Delay(LogInterval, time);
        }
        while (LogCounts());
    }

    /// <returns>Whether there may be more counts to log in a minute.</returns>
    private bool LogCounts()
    {
        using (_gate.Enter())
        {
            foreach (var (reason, refusals) in _refusals)
            {
                if (refusals.More == 0)
                {
                    _refusals.Remove(reason);
                    continue;
                }

                LogMore(refusals.More, refusals.Local, reason);
                refusals.More = 0;
            }

            return _isCounting = _refusals.Count > 0;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A connection from {Remote} to {Local} was refused: {Reason}")]
    private partial void LogRefused(IPEndPoint remote, IPEndPoint local, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Count} more connections to {Local} were refused within a minute: {Reason}")]
    private partial void LogMore(int count, IPEndPoint local, string reason);

    private sealed class Refusals(IPEndPoint local, TimeProvider time)
    {
        public IPEndPoint Local => local;

        public OncePerPeriod<IPAddress> Named { get; } = new(TimeSpan.MaxValue, NamedMax, time);

        public int More { get; set; }
    }
}
