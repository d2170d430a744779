namespace Coterie.Model;

/// <summary>
/// Thrown for well-formed input that exceeds a limit. The client gets an Invalid error, not a protocol error, which would make drivers drop
/// the connection and then the node.
/// </summary>
public sealed class OverLimitException(string message) : MalformedDataException(message);
