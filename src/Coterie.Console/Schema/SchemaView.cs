namespace Coterie.WebConsole.Schema;

/// <summary>The part of the schema that the page shows: the names that match the filter, up to a limit.</summary>
/// <param name="Keyspaces">The keyspaces shown, with the users' first.</param>
/// <param name="More">The number of matching keyspaces that are not shown yet.</param>
/// <param name="Found">The number of tables that match the filter; all tables if it is empty.</param>
internal sealed record SchemaView(IReadOnlyList<SchemaViewKeyspace> Keyspaces, int More, int Found)
{
    /// <param name="filter">A substring of a keyspace's name or of keyspace.table.</param>
    /// <param name="shown">The maximum number of keyspaces to show.</param>
    /// <param name="tablesShown">Returns the maximum number of tables to show for a keyspace.</param>
    public static SchemaView Of(SchemaIndex index, string filter, int shown, Func<string, int> tablesShown)
    {
        filter = filter.Trim();
        var found = index.Keyspaces
            .Select(keyspace => (Keyspace: keyspace, Tables: Matching(keyspace, filter)))
            .Where(one => one.Tables.Count > 0 || Has(one.Keyspace.Name, filter))
            .OrderBy(static one => SchemaViewKeyspace.OwnerOf(one.Keyspace))
            .ToList();
        return new SchemaView(
            [.. found.Take(shown).Select(one => new SchemaViewKeyspace(one.Keyspace, [.. one.Tables.Take(tablesShown(one.Keyspace.Name))], one.Tables.Count))],
            Math.Max(0, found.Count - shown),
            found.Sum(static one => one.Tables.Count));
    }

    private static IReadOnlyList<string> Matching(SchemaKeyspace keyspace, string filter) =>
        filter.Length == 0 ? keyspace.Tables : [.. keyspace.Tables.Where(table => Has($"{keyspace.Name}.{table}", filter))];

    private static bool Has(string name, string filter) => name.Contains(filter, StringComparison.OrdinalIgnoreCase);
}

/// <param name="Tables">The tables shown when the keyspace is expanded.</param>
/// <param name="Found">The number of the keyspace's tables that match the filter.</param>
internal sealed record SchemaViewKeyspace(SchemaKeyspace Keyspace, IReadOnlyList<string> Tables, int Found)
{
    private static readonly string[] ToolPrefixes = ["coterie_check", "coterie_lab", "coterie_trial", "coterie_bench"];

    public int More => Found - Tables.Count;

    public SchemaOwner Owner => OwnerOf(Keyspace);

    /// <summary>A short description of the keyspace's replication.</summary>
    public string Copies => Keyspace switch
    {
        { IsSystem: true } => "each node has its own",
        { Strategy: "SimpleStrategy" } => Keyspace.Replicas.GetValueOrDefault("replication_factor") is "1" ? "1 copy" : $"{Keyspace.Replicas.GetValueOrDefault("replication_factor")} copies",
        _ => "copies: " + string.Join(", ", Keyspace.Replicas.Select(static one => $"{one.Value} in {one.Key}")),
    };

    public static SchemaOwner OwnerOf(SchemaKeyspace keyspace) =>
        keyspace.IsSystem ? SchemaOwner.System : IsOfTools(keyspace.Name) ? SchemaOwner.Tools : SchemaOwner.Users;

    public static bool IsOfTools(string keyspace) =>
        ToolPrefixes.Any(prefix => keyspace == prefix || keyspace.StartsWith($"{prefix}_", StringComparison.Ordinal));
}

/// <summary>The creator of a keyspace, in the order in which the page lists them.</summary>
internal enum SchemaOwner
{
    Users,

    /// <summary>One of Coterie's own tools: the readiness check, the lab, a quorum trial or the benchmark.</summary>
    Tools,
    System,
}
