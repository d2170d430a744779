namespace Coterie.Cli.Migrate.Rows;

/// <summary>
/// What becomes of data that may expire, but whose TTL the source does not show: a row with only a key, or a collection before
/// Cassandra 5.0.
/// </summary>
internal enum HiddenTimeToLive
{
    /// <summary>It expires with the last other value of its row, or else after the table's default TTL.</summary>
    Expire,

    /// <summary>It never expires.</summary>
    Keep,
}
