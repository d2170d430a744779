using Coterie.Cli.Migrate.Rows;

namespace Coterie.Cli.Migrate;

/// <summary>The command-line options of <c>coterie migrate</c>.</summary>
/// <param name="User">The role to log in to the source with, or null for no login.</param>
/// <param name="PasswordFile">A file whose first line is the password, which keeps it out of process listings.</param>
/// <param name="Keyspaces">The keyspaces to copy. Empty means all.</param>
/// <param name="Replication">The replication factor by data centre. If empty, it is derived from the source.</param>
/// <param name="RowsPerSecond">The limit on rows read from the source per second, or null for no limit.</param>
/// <param name="VerifyOnly">True to compare without copying.</param>
internal sealed record MigrateSettings(
    string From, string? User, string? PasswordFile, string To,
    IReadOnlyList<string> Keyspaces, IReadOnlyDictionary<string, int> Replication, double? RowsPerSecond, int Parallel, string StateFile, bool VerifyOnly)
{
    /// <summary>The tables that may be left behind, as <c>keyspace.table</c>. Any other that is not copied makes the run fail.</summary>
    public IReadOnlyList<string> SkippedTables { get; init; } = [];

    /// <summary>Null if the user has not chosen.</summary>
    public HiddenTimeToLive? HiddenTimeToLive { get; init; }
}
