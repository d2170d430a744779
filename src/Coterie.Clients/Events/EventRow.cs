using System.Globalization;

namespace Coterie.Clients.Events;

/// <summary>A row of the table of events, or its record in the feed.</summary>
/// <param name="Data">An event's JSON, or a marker. A marker is not JSON, so that no reader can take it for an event.</param>
/// <param name="EventMetadata">JSON. A table that version 0.12.0 has created lacks the column.</param>
internal sealed record EventRow(
    string Stream, long? Version, Guid? AppendId, DateTimeOffset? Time, string? Data, string? EventMetadata = null)
{
    public const string Erased = "#erased";

    private const string MaskedPrefix = "#masked ";

    public static string Masked(IEnumerable<EventRow> events) => MaskedPrefix + string.Join(' ', events.Select(static row => row.Version));

    /// <summary>Returns the marker that this row holds; null if it holds none.</summary>
    public StreamMarker? ToMarker() => Data switch
    {
        Erased => new(Stream, Version!.Value, MarkerKind.Erased),
        not null when Data.StartsWith(MaskedPrefix, StringComparison.Ordinal) => new(Stream, Version!.Value, MarkerKind.Masked)
        {
            MaskedVersions = [.. Data.Split(' ').Skip(1).Select(static version => long.Parse(version, CultureInfo.InvariantCulture))],
        },
        _ => null,
    };

    /// <summary>Whether this version of the stream is an event, and not the marker of a masking.</summary>
    /// <exception cref="StreamErasedException">It is the marker of an erasure.</exception>
    public bool IsEvent() => Data == Erased ? throw new StreamErasedException(Stream) : ToMarker() is null;
}
