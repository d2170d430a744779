using Coterie.Model;

namespace Coterie.Server;

/// <summary>What the CQL server counts. Written from any thread; read by whoever shows it.</summary>
public sealed class ServerCounters
{
    private readonly RequestLatencies _reads = new();
    private readonly RequestLatencies _writes = new();

    /// <summary>How long reads, or writes, have taken: answered with an error too.</summary>
    public RequestLatencies Latencies(RequestKind kind) => kind == RequestKind.Read ? _reads : _writes;

    public Counter ConnectionsOpen { get; } = new();

    /// <summary>Closed at once because there were too many.</summary>
    public Counter ConnectionsRefused { get; } = new();

    /// <summary>Disconnected because they did not read, or did not begin in time.</summary>
    public Counter ConnectionsDropped { get; } = new();

    public Counter Logins { get; } = new();

    /// <summary>A wrong name or password, or a role that may not connect.</summary>
    public Counter LoginsRefused { get; } = new();

    /// <summary>Requests of DynamoDB's API without a signature that holds.</summary>
    public Counter SignaturesRefused { get; } = new();

    public Counter Requests { get; } = new();

    /// <summary>Error answers of both APIs, counted where they are sent. A condition that does not hold is no error.</summary>
    public Counter Errors { get; } = new();

    /// <summary>Reads and writes that took longer than the operator wants.</summary>
    public Counter Slow { get; } = new();

    /// <summary>Requests refused for lack of room before they were looked at.</summary>
    public Counter Overloaded { get; } = new();

    /// <summary>How often output was handed to the network; <see cref="Responses"/> over this is how well responses coalesce.</summary>
    public Counter Flushes { get; } = new();

    public Counter Responses { get; } = new();

    internal void Answered(RequestKind kind, TimeSpan elapsed)
    {
        if (kind != RequestKind.Other)
        {
            Latencies(kind).Record(elapsed);
        }
    }
}
