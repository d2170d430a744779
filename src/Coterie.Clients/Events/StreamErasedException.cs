namespace Coterie.Clients.Events;

/// <summary>The stream was erased, so it can be neither read nor written.</summary>
/// <param name="stream">The stream's name.</param>
public sealed class StreamErasedException(string stream) : CoterieException($"The stream {stream} was erased", null)
{
    /// <summary>The stream's name.</summary>
    public string Stream => stream;
}
