namespace Coterie.Clients.Events;

/// <summary>What a <see cref="StreamMarker"/> reports.</summary>
public enum MarkerKind
{
    /// <summary>The stream was erased. This is its last version, and it may follow a gap.</summary>
    Erased,

    /// <summary>Earlier events were changed by masking.</summary>
    Masked,

    /// <summary>The event at this version has failed, and this subscription was told to skip it.</summary>
    Skipped,
}

/// <summary>A version of a stream for which a subscription gets no event.</summary>
/// <param name="Stream">The stream's name.</param>
/// <param name="Version">The position in the stream. A masking behind a parked event first comes with the last handled one.</param>
/// <param name="Kind">What has happened.</param>
public sealed record StreamMarker(string Stream, long Version, MarkerKind Kind)
{
    /// <summary>The versions of the masked events; empty for the other kinds.</summary>
    public IReadOnlyList<long> MaskedVersions { get; init; } = [];
}
