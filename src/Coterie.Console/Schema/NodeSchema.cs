using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Schema;

/// <summary>Asks one node for its schema: <c>system_schema</c> for names, columns and options, and DESCRIBE for the CQL.</summary>
internal sealed class NodeSchema(NodeClient connection, CancellationToken cancellationToken)
{
    public async Task<SchemaIndex> IndexAsync()
    {
        var keyspaces = await RowsAsync($"SELECT {SchemaRead.KeyspaceColumns} FROM system_schema.keyspaces", SchemaLimits.TablesMax);
        var tables = await RowsAsync("SELECT keyspace_name, table_name FROM system_schema.tables", SchemaLimits.TablesMax);
        var index = SchemaRead.Index(keyspaces.Rows, tables.Rows, keyspaces.IsCut || tables.IsCut);
        var described = new List<SchemaKeyspace>();
        foreach (var keyspace in index.Keyspaces)
        {
            if (keyspace.IsSystem)
            {
                described.Add(keyspace);
            }
            else if (await DescribeAsync([$"ONLY KEYSPACE {CqlText.QuotedName(keyspace.Name)}"]) is { } cql)
            {
                described.Add(keyspace with { Cql = cql });
            }
        }

        return index with { Keyspaces = described };
    }

    /// <returns>Null if the table does not exist.</returns>
    public async Task<SchemaTable?> TableAsync(string keyspace, string name)
    {
        var ofKeyspace = $"WHERE keyspace_name = {CqlText.Text(keyspace)}";
        var ofTable = $"{ofKeyspace} AND table_name = {CqlText.Text(name)}";
        var columns = await RowsAsync($"SELECT {SchemaRead.ColumnColumns} FROM system_schema.columns {ofTable}", Limits.ColumnsMax);
        var options = await RowsAsync($"SELECT {SchemaRead.TableColumns} FROM system_schema.tables {ofTable}", 1);
        var owner = await RowsAsync($"SELECT {SchemaRead.KeyspaceColumns} FROM system_schema.keyspaces {ofKeyspace}", 1);
        if (columns.Rows is [] || options.Rows is [] || owner.Rows is [])
        {
            return null;
        }

        var table = SchemaRead.Table(keyspace, name, options.Rows[0], columns.Rows);
        if (table.DynamoDbName is not null || SchemaRead.Keyspace(owner.Rows[0], []).IsSystem)
        {
            return table;
        }

        var types = await RowsAsync($"SELECT {SchemaRead.TypeColumns} FROM system_schema.types {ofKeyspace}", int.MaxValue);
        var cql = await DescribeAsync(
        [
            .. SchemaRead.TypesOf(table, types.Rows).Select(type => $"TYPE {CqlText.Name(keyspace, type)}"),
            $"TABLE {CqlText.Name(keyspace, name)}",
        ]);
        return cql is null ? null : table with { Cql = cql };
    }

    /// <summary>Returns a text as it is stored, and any other value as a CQL literal.</summary>
    private static string TextOf(WireType type, ReadOnlyMemory<byte>? value) =>
        type.Id == WireTypeId.Varchar ? Encoding.UTF8.GetString(value.GetValueOrDefault().Span) : ValueText.Format(type, value);

    /// <returns>The statements that create the objects; null if one of them has been dropped meanwhile.</returns>
    private async Task<string?> DescribeAsync(IEnumerable<string> objects)
    {
        var statements = new List<string>();
        try
        {
            foreach (var one in objects)
            {
                statements.AddRange((await RowsAsync($"DESCRIBE {one}", int.MaxValue)).Rows.Select(static row => row[^1]));
            }
        }
        catch (CqlErrorException e) when (e.Code == CqlErrorException.Invalid)
        {
            return null;
        }

        return string.Join("\n\n", statements);
    }

    private async Task<(IReadOnlyList<IReadOnlyList<string>> Rows, bool IsCut)> RowsAsync(string statement, int most)
    {
        var rows = new List<IReadOnlyList<string>>();
        ReadOnlyMemory<byte>? state = null;
        do
        {
            var page = await connection.QueryAsync(statement, ConsistencyLevel.One, QueryLimits.PageSizeMax, state, cancellationToken);
            rows.AddRange(page.Rows.Select(row => row.Select((value, i) => TextOf(page.Columns![i].Type, value)).ToList()));
            state = page.PagingState;
        }
        while (state is not null && rows.Count < most);
        return (rows, state is not null);
    }
}
