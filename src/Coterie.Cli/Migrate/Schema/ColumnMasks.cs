using Coterie.Cli.Migrate.Links;
using Coterie.Clients.Cql;
using Coterie.Model.Schema;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>Guards against copying masked values, which Cassandra 5.0 returns to roles without the UNMASK permission. Masked values look like real ones, so a
/// copy of them would even pass verification.</summary>
internal static class ColumnMasks
{
    private const int InvalidCode = 0x2200;

    /// <param name="role">The role that is logged in to the source; null if there is none.</param>
    /// <returns>The schema, in which the tables with masks are marked.</returns>
    /// <exception cref="FormatException">A table has masks, and the source does not confirm that the role sees its real values.</exception>
    public static async Task<DatabaseSchema> CheckAsync(CqlReader source, string? role, DatabaseSchema schema, CancellationToken cancellationToken)
    {
        var masked = (await MasksAsync(source, cancellationToken)).ToLookup(static row => (row.Text("keyspace_name"), row.Text("table_name")), static row => row.Text("column_name"));
        var tables = schema.Tables.ToList();
        foreach (var table in schema.Tables.Where(table => table.Obstacle is null && masked.Contains((table.Keyspace, table.Name))))
        {
            var columns = string.Join(", ", masked[(table.Keyspace, table.Name)]);
            if (role is null || !await MayUnmaskAsync(source, role, table, cancellationToken))
            {
                throw new FormatException(
                    $"{table.FullName} has masked columns ({columns}), and the copy could get masked values: "
                        + "log in with --from-user as a role that has the UNMASK permission on it, or drop the masks");
            }

            var protection = $"Coterie has no masks, so every role that may read the table would see the real values of {columns}";
            tables[tables.IndexOf(table)] = table with { Protection = protection };
        }

        return schema with { Tables = [.. tables] };
    }

    private static async Task<IReadOnlyList<SchemaRow>> MasksAsync(CqlReader source, CancellationToken cancellationToken)
    {
        try
        {
            return SchemaRow.Of(await source.ExecuteAsync("SELECT * FROM system_schema.column_masks", cancellationToken));
        }
        catch (CqlErrorException e) when (e.Code == InvalidCode)
        {
            // Versions before 5.0 have no such table, and no masks.
            return [];
        }
    }

    /// <summary>Whether the role is a superuser or has UNMASK on the table. Both LIST statements include inherited grants.</summary>
    private static async Task<bool> MayUnmaskAsync(CqlReader source, string role, TableDefinition table, CancellationToken cancellationToken)
    {
        try
        {
            return SchemaRow.Of(await source.ExecuteAsync($"LIST ROLES OF {CqlText.Text(role)}", cancellationToken)).Any(static row => row.Flag("super"))
                || await source.ExecuteAsync($"LIST UNMASK PERMISSION ON TABLE {SchemaStatements.Name(table.Keyspace, table.Name)} OF {CqlText.Text(role)}", cancellationToken) is { Rows.Count: > 0 };
        }
        catch (CqlErrorException)
        {
            return false;
        }
    }
}
