using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Tracing;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Cql.Execution;

/// <summary>Counts reads and writes that took long, and says in the log what they were and for which partition: one line a second at most.</summary>
/// <param name="after">So long.</param>
internal sealed partial class SlowRequests(TimeSpan after, TimeProvider time, ServerCounters counters, ILogger log)
{
    private static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(1);

    private long _lastLine;
    private int _untold;

    /// <summary>Called for each answer, before the request is given back.</summary>
    public void Look(ClientRequest request, TimeSpan elapsed)
    {
        if (elapsed < after || request.Kind == RequestKind.Other)
        {
            return;
        }

        counters.Slow.Increment();
        var (now, last) = (time.GetTimestamp(), Volatile.Read(ref _lastLine));
        if ((last != 0 && time.GetElapsedTime(last, now) < BetweenLines) || Interlocked.CompareExchange(ref _lastLine, now, last) != last)
        {
            Interlocked.Increment(ref _untold);
            return;
        }

        var what = request.Statement is { } statement ? TraceParameters.Describe(statement) : $"a batch of {request.Statements.Count} statements";
        LogSlow((long)elapsed.TotalMilliseconds, request.Connection.RemoteEndPoint.ToString(), what, Interlocked.Exchange(ref _untold, 0));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A request from {Client} took {Milliseconds} ms: {Statement}. {Others} more were slow since the last such line")]
    private partial void LogSlow(long milliseconds, string client, string statement, int others);
}
