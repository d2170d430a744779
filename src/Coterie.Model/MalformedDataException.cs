namespace Coterie.Model;

/// <summary>
/// Thrown when bytes from disk, a peer or a client are invalid. It is the only exception that this project's decoders throw on bad input.
/// The code that received the input turns it into an error reply, a closed connection or a refused store.
/// </summary>
public class MalformedDataException(string message) : Exception(message);
