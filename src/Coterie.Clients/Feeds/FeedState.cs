namespace Coterie.Clients.Feeds;

/// <summary>A row of <c>system.feed_periods</c>.</summary>
/// <param name="Period">Rises when the feed is turned on again, taken over or rolled back, each of which leaves a break.</param>
internal sealed record FeedState(int Period, bool IsOn);
