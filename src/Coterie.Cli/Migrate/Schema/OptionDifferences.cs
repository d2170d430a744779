using Coterie.Model.Schema;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>
/// Finds the options that have an effect, and differ between the source and the target. They can differ because a keyspace or table that
/// already exists in the target is not altered.
/// </summary>
internal static class OptionDifferences
{
    public const string Kind = "option of";

    public static IEnumerable<SkippedItem> Between(DatabaseSchema source, DatabaseSchema target)
    {
        var ofKeyspaces =
            from keyspace in source.Keyspaces
            join copy in target.Keyspaces on keyspace.Name equals copy.Name
            where keyspace.IsLeaderBased != copy.IsLeaderBased
            select Difference(keyspace.Name, "consistency", ConsistencyOf(keyspace.IsLeaderBased), ConsistencyOf(copy.IsLeaderBased));
        var ofTables =
            from table in source.Tables
            join copy in target.Tables on table.FullName equals copy.FullName
            where table.Obstacle is null
            from option in TableOption.All
            let wanted = ValueOf(table, option)
            let found = ValueOf(copy, option)
            where wanted != found && (wanted is not null || option.IsOwn)
            select Difference(table.FullName, option.Name, wanted, found);
        return ofKeyspaces.Concat(ofTables);
    }

    private static SkippedItem Difference(string name, string option, string? source, string? target) =>
        new(Kind, name, $"{option} is {source ?? "not set"} in the source, and {target ?? "not set"} in the target");

    private static string ConsistencyOf(bool isLeaderBased) => isLeaderBased ? "'global'" : "'eventual'";

    private static string? ValueOf(TableDefinition table, TableOption option)
    {
        // Normalize speculative_retry, because versions of Cassandra spell the same policy differently.
        var value = table.Options.FirstOrDefault(one => one.Name == option.Name).Value;
        return option.Name == TableOptions.SpeculativeRetryName && value is not null && RetryPolicyText.Read(value.Trim('\'')) is { } retry
            ? CqlText.Text(retry.Shown)
            : value;
    }
}
