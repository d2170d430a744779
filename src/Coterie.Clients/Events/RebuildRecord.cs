namespace Coterie.Clients.Events;

/// <summary>A subscription's last rebuild: the state of the feed before it began, and how far it has come. It is stored as JSON.</summary>
/// <param name="TableId">The id of the table of events.</param>
/// <param name="Period">The feed's period, which rises with each break.</param>
/// <param name="Numbers">The newest number of each shard. The feed is followed from there.</param>
/// <param name="Since">Events from before this time are passed over; null to handle all.</param>
/// <param name="IsReset">Whether the projection has been emptied.</param>
/// <param name="NextToken">All streams with lower tokens are handled or parked. Null once the rebuild has ended.</param>
internal sealed record RebuildRecord(Guid TableId, int Period, long[] Numbers, DateTimeOffset? Since, bool IsReset, long? NextToken)
{
    /// <summary>The share of the streams that is done, from 0 to 1. Their tokens are spread evenly.</summary>
    public double Progress() => NextToken is { } token ? 0.5 + (token / Math.Pow(2, 64)) : 1;
}

/// <param name="Generation">The number of rebuilds that have begun.</param>
/// <param name="Recorded">
/// The generation of <paramref name="Record"/>, or its negative if a new rebuild is requested. It is behind if an instance of version
/// 0.12.0 has rebuilt since, because that writes no record.
/// </param>
internal sealed record RebuildState(long Generation, long? Recorded, RebuildRecord? Record)
{
    /// <summary>The record of the current generation's rebuild, if that has neither ended nor been superseded by a request.</summary>
    public RebuildRecord? Unfinished => Recorded == Generation && Record?.NextToken is not null ? Record : null;

    public bool IsDue => Unfinished is not null || Recorded == -Generation;
}
