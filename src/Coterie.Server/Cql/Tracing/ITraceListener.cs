namespace Coterie.Server.Cql.Tracing;

/// <summary>Receives the trace of every traced request when it is answered, regardless of why it was traced.</summary>
public interface ITraceListener
{
    /// <summary>The most requests per second to sample for this listener when no client asked for a trace. 0 for none.</summary>
    int PerSecond { get; }

    /// <summary>Called on the request's thread, so it must not block. The trace is complete and no longer changes.</summary>
    void Ended(Trace trace);
}
