namespace Coterie.Cli.Migrate.Rows;

/// <summary>
/// How a migration treats data whose TTL cannot be selected from the source: a row with only key columns, or a collection before
/// Cassandra 5.0.
/// </summary>
internal enum HiddenTimeToLive
{
    /// <summary>It expires with the last other value of its row, or else after the table's default TTL.</summary>
    Expire,

    /// <summary>It never expires.</summary>
    Keep,
}
