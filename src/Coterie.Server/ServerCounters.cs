using Coterie.Model.Schema;

namespace Coterie.Server;

/// <summary>The server's metrics counters. Any thread may update or read them.</summary>
public sealed class ServerCounters
{
    private readonly RequestLatencies _reads = new();
    private readonly RequestLatencies _writes = new();
    private readonly Counter[] _failures = [.. Enum.GetValues<FailureReason>().Select(static _ => new Counter())];

    /// <summary>The latency histogram of reads or of writes, including requests that failed.</summary>
    public RequestLatencies Latencies(RequestKind kind) => kind == RequestKind.Read ? _reads : _writes;

    public TableRequests Tables { get; } = new();

    public Counter ConnectionsOpen { get; } = new();

    /// <summary>Connections closed immediately because the connection limit was reached.</summary>
    public Counter ConnectionsRefused { get; } = new();

    /// <summary>Connections dropped because the client did not read its responses or missed a deadline.</summary>
    public Counter ConnectionsDropped { get; } = new();

    public Counter Logins { get; } = new();

    /// <summary>Logins refused, for example for a wrong name or password, or a role that may not log in.</summary>
    public Counter LoginsRefused { get; } = new();

    /// <summary>DynamoDB requests refused for a missing or invalid signature.</summary>
    public Counter SignaturesRefused { get; } = new();

    public Counter Requests { get; } = new();

    /// <summary>Error responses of both APIs, counted when sent. A failed condition is not an error.</summary>
    public Counter Errors { get; } = new();

    /// <summary>Those of <see cref="Errors"/> that are the cluster's fault, and not the request's.</summary>
    public Counter Failures(FailureReason reason) => _failures[(int)reason];

    /// <summary>Reads and writes that exceeded the configured slow request threshold.</summary>
    public Counter Slow { get; } = new();

    /// <summary>Requests rejected before parsing, for lack of memory or in-flight slots.</summary>
    public Counter Overloaded { get; } = new();

    /// <summary>The number of flushes to the network. <see cref="Responses"/> divided by this shows how well they coalesce.</summary>
    public Counter Flushes { get; } = new();

    public Counter Responses { get; } = new();

    /// <param name="table">The request's first table. Null for a system table, or if it is not known.</param>
    internal void Answered(RequestKind kind, TableSchema? table, TimeSpan elapsed)
    {
        if (kind == RequestKind.Other)
        {
            return;
        }

        Latencies(kind).Record(elapsed);
        if (table is not null)
        {
            Tables.Record(table, kind, elapsed);
        }
    }
}
