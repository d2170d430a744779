namespace Coterie.Guards;

/// <summary>The command cannot go on. The message tells its user why.</summary>
internal sealed class GuardsException(string message) : Exception(message);
