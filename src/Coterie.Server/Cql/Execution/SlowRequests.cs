using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Tracing;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Cql.Execution;

/// <summary>Counts slow reads and writes, and logs their statement and partition, at most one line per second.</summary>
/// <param name="after">The duration from which a request counts as slow.</param>
internal sealed partial class SlowRequests(TimeSpan after, TimeProvider time, ServerCounters counters, ILogger log)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(1);

    private long _lastLine;
    private int _unlogged;

    /// <summary>Checks whether a request was slow. Called for each response, before the request returns to its pool.</summary>
    public void Observe(ClientRequest request, TimeSpan elapsed)
    {
        if (elapsed < after || request.Kind == RequestKind.Other)
        {
            return;
        }

        counters.Slow.Increment();
        var (now, last) = (time.GetTimestamp(), Volatile.Read(ref _lastLine));
        if ((last != 0 && time.GetElapsedTime(last, now) < LogInterval) || Interlocked.CompareExchange(ref _lastLine, now, last) != last)
        {
            Interlocked.Increment(ref _unlogged);
            return;
        }

        var what = request.Statement is { } statement ? TraceParameters.Describe(statement) : $"a batch of {request.Statements.Count} statements";
        LogSlow((long)elapsed.TotalMilliseconds, request.Connection.RemoteEndPoint.ToString(), what, Interlocked.Exchange(ref _unlogged, 0));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A request from {Client} took {Milliseconds} ms: {Statement}. {Others} more were slow since the last such line")]
    private partial void LogSlow(long milliseconds, string client, string statement, int others);
}
