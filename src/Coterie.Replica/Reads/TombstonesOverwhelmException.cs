namespace Coterie.Replica.Reads;

/// <summary>A partition has more range tombstones than fit in a page, and a page cannot end between them.</summary>
internal sealed class TombstonesOverwhelmException(string message) : Exception(message);
