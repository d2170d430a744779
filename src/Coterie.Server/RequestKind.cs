namespace Coterie.Server;

/// <summary>The category of a request, for latency statistics.</summary>
public enum RequestKind
{
    /// <summary>Neither a read nor a write: PREPARE, schema changes and requests that could not be parsed.</summary>
    Other,
    Read,

    /// <summary>A write, including batches and conditional writes.</summary>
    Write,
}
