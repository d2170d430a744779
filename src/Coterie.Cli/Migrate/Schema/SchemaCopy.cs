using Coterie.Cli.Cql;
using Coterie.Cli.Migrate.Links;
using Coterie.Clients.Cql;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>Copies the schema. An object that the target rejects is skipped and reported with the error, as are objects that depend on it.</summary>
internal sealed class SchemaCopy(CqlReader target, ReplicationFit replication)
{
    private readonly List<SkippedItem> _skipped = [];

    /// <summary>The schema objects that were skipped or only partly copied.</summary>
    public IReadOnlyList<SkippedItem> Skipped => _skipped;

    /// <returns>The tables whose rows can be copied: their source definitions and their ids in the target.</returns>
    /// <exception cref="FormatException">The user must give the replication factors of a keyspace.</exception>
    public async Task<IReadOnlyList<(TableDefinition Table, Guid TargetId)>> ApplyAsync(DatabaseSchema schema, CancellationToken cancellationToken)
    {
        _skipped.AddRange(schema.Others);
        foreach (var keyspace in schema.Keyspaces)
        {
            await TryAsync("keyspace", keyspace.Name, SchemaStatements.Create(keyspace with { Replication = replication.Of(keyspace) }), cancellationToken);
        }

        foreach (var type in SchemaStatements.InOrder(schema.Types))
        {
            await TryAsync("type", $"{type.Keyspace}.{type.Name}", SchemaStatements.Create(type), cancellationToken);
        }

        foreach (var table in schema.Tables.Where(static table => table is { Obstacle: null, Protection: null }))
        {
            await CreateAsync(table, cancellationToken);
        }

        var found = await MatchAsync(schema, mayAddColumns: true, cancellationToken);
        foreach (var index in schema.Indexes.Where(index => found.Any(one => one.Table.Keyspace == index.Keyspace && one.Table.Name == index.Table)))
        {
            await TryAsync("index", $"{index.Keyspace}.{index.Name}", SchemaStatements.Create(index), cancellationToken);
        }

        return found;
    }

    /// <summary>Returns the tables that exist in both clusters with matching columns. Creates no tables.</summary>
    /// <param name="mayAddColumns">True to add missing columns to the target; otherwise such a table does not match.</param>
    public async Task<IReadOnlyList<(TableDefinition Table, Guid TargetId)>> MatchAsync(DatabaseSchema schema, bool mayAddColumns, CancellationToken cancellationToken)
    {
        var present = await SchemaReader.ReadAsync(target, [.. schema.Keyspaces.Select(static keyspace => keyspace.Name)], cancellationToken);
        var there = present.Tables.ToDictionary(static table => table.FullName, StringComparer.Ordinal);
        var (leaderBased, leaderBasedSources) = (LeaderBased(present), LeaderBased(schema));
        _skipped.AddRange(OptionDifferences.Between(schema, present));
        var found = new List<(TableDefinition, Guid)>();
        foreach (var table in schema.Tables)
        {
            if (table.Obstacle is not null || !there.TryGetValue(table.FullName, out var copy))
            {
                // If the target just rejected this table's CREATE, keep that error as the reason for skipping the table.
                if (!_skipped.Any(item => item.Name == table.FullName))
                {
                    var unprotected = table.Protection is { } why ? $"{why}. To copy it anyway, create it in the target first" : null;
                    _skipped.Add(new SkippedItem("table", table.FullName, table.Obstacle ?? unprotected ?? "the target does not have it"));
                }
            }
            else if (leaderBased.Contains(table.Keyspace) && !leaderBasedSources.Contains(table.Keyspace))
            {
                _skipped.Add(new SkippedItem("table", table.FullName, "its keyspace in the target is leader-based, and would not keep the write times that distinguish old values from new ones"));
            }
            else if (await DifferenceAsync(table, copy, mayAddColumns, cancellationToken) is { } difference)
            {
                _skipped.Add(new SkippedItem("table", table.FullName, difference));
            }
            else
            {
                // An ordinary table may be copied into an add-wins table that the user has created for it.
                var fitted = table with
                {
                    IsAddWins = copy.IsAddWins,
                    IsLeaderBased = leaderBased.Contains(table.Keyspace),
                    TargetMaxTimeToLive = copy.MaxTimeToLive,
                };
                found.Add((fitted, copy.Id));
            }
        }

        return found;
    }

    private async Task CreateAsync(TableDefinition table, CancellationToken cancellationToken)
    {
        try
        {
            var omitted = await ForeignSchema.RunAsync(
                SchemaStatements.Create(table), text => target.ExecuteAsync(text, cancellationToken), omitsUnknown: true);
            _skipped.AddRange(omitted.Select(option => new SkippedItem("option", $"{option.Name} of {table.FullName}", option.Reason)));
        }
        catch (CqlErrorException e)
        {
            _skipped.Add(new SkippedItem("table", table.FullName, e.Message));
        }
    }

    /// <summary>Returns why the target table cannot take the source's rows, or null if it can.</summary>
    private async Task<string?> DifferenceAsync(TableDefinition table, TableDefinition copy, bool mayAddColumns, CancellationToken cancellationToken)
    {
        if (table.IsAddWins && !copy.IsAddWins)
        {
            return "it is an add-wins table, and the target table is not";
        }

        foreach (var column in table.Columns)
        {
            var other = copy.Columns.FirstOrDefault(one => one.Name == column.Name);
            if (other is null && column.Role is ColumnRole.Regular or ColumnRole.Static)
            {
                var refusal = mayAddColumns ? await RefusalAsync(SchemaStatements.AddColumn(copy, column), cancellationToken) : "it will be included in the next copy";
                if (refusal is not null)
                {
                    return $"the target lacks the column {column.Name}: {refusal}";
                }
            }
            else if (other is null || other.Role != column.Role || other.Position != column.Position
                || other.Descending != column.Descending || NormalizeType(other.Type) != NormalizeType(column.Type))
            {
                return $"the target table has a different column {column.Name}";
            }
        }

        return copy.Columns.Any(column => column.Role is ColumnRole.PartitionKey or ColumnRole.Clustering && !table.Columns.Any(one => one.Name == column.Name))
            ? "the target table has a different key"
            : null;
    }

    private static HashSet<string> LeaderBased(DatabaseSchema schema) =>
        [.. schema.Keyspaces.Where(static keyspace => keyspace.IsLeaderBased).Select(static keyspace => keyspace.Name)];

    /// <summary>Normalizes a type name for comparison, since servers differ in whether they print a nested <c>frozen</c> and how they quote names.</summary>
    private static string NormalizeType(string type) =>
        (type.StartsWith("frozen<", StringComparison.Ordinal) ? "frozen " : "") +
        type.Replace("frozen<", "", StringComparison.Ordinal).Replace(">", "", StringComparison.Ordinal).Replace("\"", "", StringComparison.Ordinal).Replace(" ", "", StringComparison.Ordinal);

    private async Task TryAsync(string kind, string name, string statement, CancellationToken cancellationToken)
    {
        if (await RefusalAsync(statement, cancellationToken) is { } refusal)
        {
            _skipped.Add(new SkippedItem(kind, name, refusal));
        }
    }

    private async Task<string?> RefusalAsync(string statement, CancellationToken cancellationToken)
    {
        try
        {
            await target.ExecuteAsync(statement, cancellationToken);
            return null;
        }
        catch (CqlErrorException e)
        {
            return e.Message;
        }
    }
}
