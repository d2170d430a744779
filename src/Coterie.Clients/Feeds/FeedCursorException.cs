namespace Coterie.Clients.Feeds;

/// <summary>
/// A feed cannot be followed without missing changes: the records after the cursor have expired, the feed was off, or the cursor is of
/// another table. Take each shard's newest number, rebuild what you derive from the table, and follow the feed from those numbers.
/// </summary>
/// <param name="message">Which cursor it is, and why it is not valid.</param>
/// <param name="inner">The server's error, if it refused the cursor.</param>
public sealed class FeedCursorException(string message, Exception? inner = null) : CoterieException(message, inner)
{
    /// <summary>Whether the next record has expired. A break may still lie among the expired records.</summary>
    internal bool HasExpired => Message.Contains("is before the oldest record that is kept", StringComparison.Ordinal);
}
