using Coterie.Tools.Editing;

namespace Coterie.WebConsole.Query;

/// <summary>Reads the names that the CQL editor suggests.</summary>
internal static class SchemaNamesReader
{
    /// <summary>Returns null if no node replies.</summary>
    public static async Task<SchemaNames?> ReadAsync(ClusterQueries queries, CancellationToken cancellationToken)
    {
        var rows = new List<IReadOnlyList<string>>();
        string? state = null;
        do
        {
            var request = new QueryRequest(SchemaNames.ColumnsQuery, "ONE", QueryLimits.PageSizeMax, state);
            if ((await queries.AskAsync(request, cancellationToken)).Answer is not { } page)
            {
                return null;
            }

            rows.AddRange(page.Rows);
            state = page.PagingState;
        }
        while (state is not null && rows.Count < SchemaNames.RowsMax);
        return SchemaNames.Of(rows, []);
    }
}
