using System.Globalization;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>The schema of the keyspaces to copy, as read from <c>system_schema</c>.</summary>
internal sealed record DatabaseSchema(
    IReadOnlyList<KeyspaceDefinition> Keyspaces,
    IReadOnlyList<TypeDefinition> Types,
    IReadOnlyList<TableDefinition> Tables,
    IReadOnlyList<IndexDefinition> Indexes,
    IReadOnlyList<SkippedItem> Others);

internal sealed record KeyspaceDefinition(string Name, IReadOnlyDictionary<string, string> Replication, bool DurableWrites)
{
    /// <summary>Coterie only: the Raft leader assigns write timestamps, and ignores those of the client.</summary>
    public bool IsLeaderBased { get; init; }

    /// <summary>The keys of <see cref="Replication"/> whose factors nobody chose. Only Coterie has such factors.</summary>
    public IReadOnlyList<string> Provisional { get; init; } = [];
}

internal sealed record TypeDefinition(string Keyspace, string Name, IReadOnlyList<(string Name, string Type)> Fields);

/// <param name="Id">The table's id, which changes if the table is dropped and recreated.</param>
/// <param name="Options">The option names and values, in CQL syntax.</param>
internal sealed record TableDefinition(
    string Keyspace, string Name, Guid Id, IReadOnlyList<ColumnDefinition> Columns, IReadOnlyList<(string Name, string Value)> Options)
{
    /// <summary>Why the table cannot be copied to any target, or null if it can.</summary>
    public string? Obstacle { get; init; }

    /// <summary>A protection of the source table that is not migrated, so the user must create the table; null if none.</summary>
    public string? Protection { get; init; }

    /// <summary>Coterie only: the table's rows cannot be changed, and its writes take no timestamps.</summary>
    public bool IsAddWins { get; init; }

    /// <summary>Whether the table's keyspace is leader-based in both clusters.</summary>
    public bool IsLeaderBased { get; init; }

    /// <summary>The <see cref="MaxTimeToLive"/> of the table that the rows are copied to.</summary>
    public int TargetMaxTimeToLive { get; init; }

    /// <summary>Coterie only: the option <c>max_ttl</c> in seconds, or 0.</summary>
    public int MaxTimeToLive => Seconds("max_ttl");

    public int DefaultTimeToLive => Seconds("default_time_to_live");

    public string FullName => $"{Keyspace}.{Name}";

    public IEnumerable<ColumnDefinition> PartitionKey => Of(ColumnRole.PartitionKey);

    public IEnumerable<ColumnDefinition> Clustering => Of(ColumnRole.Clustering);

    private int Seconds(string name) =>
        int.TryParse(Options.FirstOrDefault(option => option.Name == name).Value, CultureInfo.InvariantCulture, out var value) ? value : 0;

    private IEnumerable<ColumnDefinition> Of(ColumnRole role) => Columns.Where(column => column.Role == role).OrderBy(static column => column.Position);
}

internal enum ColumnRole
{
    PartitionKey,
    Clustering,
    Static,
    Regular,
}

/// <param name="Type">The type as written in <c>system_schema.columns</c>, such as <c>frozen&lt;map&lt;text, int&gt;&gt;</c>.</param>
internal sealed record ColumnDefinition(string Name, string Type, ColumnRole Role, int Position, bool Descending);

/// <param name="Target">The indexed column, or a part of it such as <c>keys(m)</c>.</param>
/// <param name="ClassName">The class of a custom index; null for other indexes.</param>
internal sealed record IndexDefinition(string Keyspace, string Table, string Name, string Target, string? ClassName, IReadOnlyDictionary<string, string> Options);

/// <summary>A schema object that is not copied, and the reason.</summary>
internal sealed record SkippedItem(string Kind, string Name, string Reason);
