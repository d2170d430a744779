namespace Coterie.Clients.Events;

/// <summary>The stream does not have the expected version, and the events were not stored.</summary>
/// <param name="stream">The stream's name.</param>
/// <param name="expected">The version that the append expected.</param>
/// <param name="current">The stream's version.</param>
public sealed class VersionConflictException(string stream, long expected, long current)
    : CoterieException($"The stream {stream} has version {current}, not {expected}", null)
{
    /// <summary>The stream's name.</summary>
    public string Stream => stream;

    /// <summary>The version that the append expected.</summary>
    public long ExpectedVersion => expected;

    /// <summary>The version of the stream's last event; 0 if it has none.</summary>
    public long CurrentVersion => current;

    /// <summary>False if the application has thrown it, as from a command's decision. That command is not repeated.</summary>
    internal bool IsFromStore { get; init; }
}
