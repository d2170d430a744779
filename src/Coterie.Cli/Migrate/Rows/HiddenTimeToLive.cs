namespace Coterie.Cli.Migrate.Rows;

/// <summary>
/// The TTL of a value for which the source shows none, in a row whose other values all expire. Cassandra before 5.0 shows none for
/// collections.
/// </summary>
internal enum HiddenTimeToLive
{
    /// <summary>It expires with the last other value, as in a row that was inserted with one TTL.</summary>
    Row,

    /// <summary>It never expires, as beside a token that alone has a TTL.</summary>
    None,
}
