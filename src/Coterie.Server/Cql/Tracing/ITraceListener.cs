namespace Coterie.Server.Cql.Tracing;

/// <summary>Hears of each traced request when it is answered, whoever wanted it traced.</summary>
public interface ITraceListener
{
    /// <summary>So many requests a second are traced at most for this listener alone, though no client has asked; 0: none.</summary>
    int PerSecond { get; }

    /// <summary>Called by who answers the request, so it must not wait. Nothing changes in the trace any more.</summary>
    void Ended(Trace trace);
}
