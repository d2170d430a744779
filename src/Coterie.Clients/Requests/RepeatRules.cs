using Coterie.Clients.Connections;
using Coterie.Clients.Nodes;
using Coterie.Model.Schema;

namespace Coterie.Clients.Requests;

/// <summary>The facts about a table that decide whether a write to it can be repeated.</summary>
/// <param name="UsesClientTimestamps">False if a leader or the coordinator assigns them, which gives each attempt a new one.</param>
/// <param name="Lists">The names of the list columns that are not frozen.</param>
internal sealed record TableFacts(bool IsCounter, bool UsesClientTimestamps, string[] Lists);

/// <summary>
/// Decides whether a write whose outcome is unknown may be sent again. That needs two things: a second execution changes nothing, and a late
/// first execution cannot undo a later write. See docs/decisions/0030-dotnet-client.md.
/// </summary>
internal static class RepeatRules
{
    /// <summary>Whether the text alone allows a repeat. <see cref="Allows(StatementShape, TableFacts, bool, bool)"/> must then hold for each table.</summary>
    public static bool Allows(StatementShape shape) =>
        shape is { OnlyAdds: true } or { IsWrite: true, IsConditional: false, CallsFunction: false, Tables.Count: > 0 };

    /// <param name="hasId">Whether every attempt has carried the same <c>coterie.id</c>.</param>
    public static bool Allows(StatementShape shape, TableFacts table, bool isCoterie, bool hasId) => table.IsCounter
        ? hasId && !shape.Deletes
        : table.UsesClientTimestamps && !table.Lists.Any(list => shape.Edited.Contains(list)

            // Cassandra gives list elements new keys in each attempt, so even an assignment would double them.
            || (!isCoterie && (shape.Names.Contains(list) || shape.Names.Contains("json"))));

    /// <summary>Reads the facts when a write has failed, and does not cache them: a stale answer could allow an unsafe repeat.</summary>
    /// <returns>Null if there is no such table.</returns>
    public static async Task<TableFacts?> ReadAsync(Connection connection, string keyspace, string table, CancellationToken cancellationToken)
    {
        var inKeyspace = $"WHERE keyspace_name = {CqlText.Text(keyspace)}";
        var inTable = $"{inKeyspace} AND table_name = {CqlText.Text(table)}";
        var keyspaces = await connection.SelectAsync<KeyspaceRow>($"SELECT * FROM system_schema.keyspaces {inKeyspace}", cancellationToken);
        var extensions = await connection.SelectAsync<Dictionary<string, byte[]>>($"SELECT extensions FROM system_schema.tables {inTable}", cancellationToken);
        var columns = await connection.SelectAsync<ColumnRow>($"SELECT column_name, type FROM system_schema.columns {inTable}", cancellationToken);
        return keyspaces is [var found] && extensions is [var options] && columns.Length > 0
            ? new TableFacts(
                columns.Any(static column => column.Type == "counter"),
                !found.IsLeaderBased && !options.ContainsKey("timestamps"),
                [.. columns.Where(static column => column.Type.StartsWith("list<", StringComparison.Ordinal)).Select(static column => column.ColumnName)])
            : null;
    }

    private sealed record ColumnRow(string ColumnName, string Type);
}
